"""Runs texts through the readers that list issues. A request is a pair (type name, bytes)."""
import json
import subprocess
import tempfile
from pathlib import Path


def decoded(command, requests):
    """Returns the answers of decode.c or decode.mjs, as lines of JSON."""
    given = b"".join(b"%s %d\n%s" % (name.encode(), len(text), text) for name, text in requests)
    out = subprocess.run(command, input=given, stdout=subprocess.PIPE, check=True).stdout
    return out.split(b"\n")[:-1]


def issues_of(answer):
    return [] if answer.startswith(b'{"value"') else json.loads(answer)["issues"]


# The command has one code for a wrong type and for an unknown case.
CODES = {"E0901": "syntax", "E0902": "type", "E0903": "range", "E0904": "unknown_key",
         "E0905": "missing_key", "E0906": "duplicate_key", "E0907": "constraint",
         "E0908": "trap", "E0911": "law"}


def checked(source, requests):
    """Returns the issues that `dolc check --data` finds in each text, which must be one line."""
    found = [[] for _ in requests]
    numbers = {}
    for number, (name, _) in enumerate(requests):
        numbers.setdefault(name, []).append(number)
    with tempfile.TemporaryDirectory() as work:
        options = []
        for name, some in numbers.items():
            path = Path(work, name + ".jsonl")
            path.write_bytes(b"".join(requests[n][1] + b"\n" for n in some))
            options += ["--data", path, "--as", name]
        run = subprocess.run(["dolc", "check", source, *options, "--format", "json",
                              "--max-errors", "1000000"], stdout=subprocess.PIPE, check=False)
    for d in json.loads(run.stdout.decode(errors="replace"))["diagnostics"]:
        facts = d.get("facts") or {}
        found[numbers[Path(d["file"]).stem][d["start"]["line"] - 1]].append(
            {"code": CODES[d["code"]], "pointer": facts.get("pointer", ""),
             "values": facts.get("values", [])})
    return found


def table(path):
    """Returns the rows of wanted.tsv as pairs (verdict, text)."""
    rows = (line.split(b"\t") for line in Path(path).read_bytes().splitlines()[1:])
    return [(verdict.decode(), text) for verdict, text in rows]


def report(name, wrong):
    for line in wrong[:10]:
        print(" ", str(line)[:900])
    print("not ok" if wrong else "ok", name)
