"""formats.py DIR: checks the samples and the mistakes of docs/examples/formats. Prints TAP."""
import json
import subprocess
import sys
import tomllib
from pathlib import Path

import yaml
from jsonschema import Draft202012Validator

FOLDER = Path(sys.argv[1])
ROOTS = {"workflow": "Workflow", "npm": "Package", "cargo": "Manifest", "chat": "Request",
         "compose": "Project"}


def dolc(command, module, *args):
    words = ["dolc", command, FOLDER / f"{module}.dol", "-I", FOLDER, *args]
    return json.loads(subprocess.run(words, stdout=subprocess.PIPE).stdout)


def errors_in(module, folder):
    report = dolc("check", module, "--data", FOLDER / folder / f"{module}*", "--as", ROOTS[module],
                  "--format", "json")
    return {(Path(d["file"]).name, str(d["start"]["line"]),
             (d.get("facts") or {}).get("constraint", d["code"])) for d in report["diagnostics"]}


def load(path):
    text = path.read_text()
    if path.suffix in (".json", ".toml"):
        return json.loads(text) if path.suffix == ".json" else tomllib.loads(text)
    # PyYAML implements YAML 1.1, in which `on` is true.
    return {"on" if key is True else key: value for key, value in yaml.safe_load(text).items()}


def report(name, failures):
    print("not ok" if failures else "ok", name)
    for failure in failures:
        print("#", failure)


rows = (FOLDER / "mistakes/expected.tsv").read_text().splitlines()[1:]
for module, root in ROOTS.items():
    expected = {tuple(row.split("\t")) for row in rows if row.startswith(module)}
    report(f"the sample of {module} is valid", errors_in(module, "samples"))
    report(f"the {len(expected)} mistakes of {module} are reported at their lines",
           errors_in(module, "mistakes") ^ expected)
    schema = dolc("compile", module, "--target", "json-schema", "--root", root,
                  "-Wno-schema-rule", "-o", "-")
    Draft202012Validator.check_schema(schema)
    verdicts = [Draft202012Validator(schema).is_valid(load(path))
                for folder in ("samples", "mistakes")
                for path in FOLDER.glob(f"{folder}/{module}.*")]
    report(f"the schema of {module} accepts the sample and rejects the mistakes",
           [] if verdicts == [True, False] else [verdicts])
