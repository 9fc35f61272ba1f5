"""Compares the schemas of random genes with DOL's own verdicts on random values. Prints TAP.

random_genes.py JUDGE FIRST_SEED COUNT, where JUDGE is `jsonschema`, or `ajv` for ajv.cjs. Writes
its files to the current directory; those of the last module remain.
"""
import json
import random
import re
import subprocess
import sys
from collections import Counter, defaultdict
from pathlib import Path

from genes import Gene, Module

GENES, VALUES = 25, 40  # for each module, and for each gene
STRICT_KEYWORDS = set("""$defs $ref title description type anyOf enum const properties required
    additionalProperties items minItems maxItems minimum maximum exclusiveMinimum exclusiveMaximum
    multipleOf minLength maxLength pattern format""".split())
SHAPE_ERRORS = {"E0901", "E0902", "E0903", "E0904", "E0905", "E0906"}


def dolc(*args, stdin=None, may_fail=False):
    run = subprocess.run(["dolc", *args], input=stdin, capture_output=True, text=True)
    if run.returncode not in (0, int(may_fail)):
        sys.exit(f"dolc {' '.join(args)}:\n{run.stderr[:3000]}{run.stdout[:1000]}")
    return run.stdout


def judge_with_jsonschema(schema, cases):
    from jsonschema import Draft202012Validator
    validators = {name: Draft202012Validator({"$ref": f"#/$defs/{name}", "$defs": schema["$defs"]})
                  for name in {name for name, _ in cases}}
    return [validators[name].is_valid(value) for name, value in cases]


def judge_with_ajv(schema, cases):
    return json.loads(subprocess.run(["node", Path(__file__).with_name("ajv.cjs")], check=True,
                                     input=json.dumps([schema, cases]), text=True,
                                     stdout=subprocess.PIPE).stdout)


def errors_of(cases):
    """Returns DOL's error codes for each case."""
    Path("values.jsonl").write_text("".join(
        json.dumps({name[2:]: value}) + "\n" for name, value in cases))
    report = json.loads(dolc("check", "m.dol", "-Wno-all", "--data", "values.jsonl", "--as", "Any",
                             "--format", "json", "--max-errors", "100000", may_fail=True))
    errors = [set() for _ in cases]
    for error in report["diagnostics"]:
        assert error["file"] == "values.jsonl" and not report["dropped"], error
        # A value that fits no untagged case is a wrong type, even if a rule is the cause.
        code = "E0907" if any("does not hold" in note for note in error["notes"]) else error["code"]
        errors[error["start"]["line"] - 1].add(code)
    return errors


def written(cases):
    values = json.dumps([[{name[2:]: value} for name, value in cases]])
    result = json.loads(dolc("run", "m.dol", "-Wno-all", "--call", "m.same", "--args", "-",
                             stdin=values))
    return [(name, value[name[2:]]) for (name, _), value in zip(cases, result)]


def admits_more(schema, name, seen):
    """Whether the entry, or one that it uses, says that it leaves out a rule."""
    seen.add(name)
    text = json.dumps(schema["$defs"][name])
    markers = ["does not check", "no two pairs"] + ['"format"'] * ("$schema" not in schema)
    return any(marker in text for marker in markers) or any(
        admits_more(schema, used, seen) for used in re.findall(r'#/\$defs/([^"]+)', text)
        if used not in seen)


def strict_faults(n):
    """Yields the parts of a schema that are outside the subset of OpenAI's strict mode."""
    is_open = n.get("type") == "object" and (n["additionalProperties"] is not False or
                                             n["required"] != list(n["properties"]))
    if (set(n) - STRICT_KEYWORDS or is_open or ("$ref" in n and len(n) > 1) or
            not {"type", "anyOf", "$ref"} & set(n) or
            not re.match(r"\^.*\$$", n.get("pattern", "^$"))):
        yield n
    for inner in [*n.get("$defs", {}).values(), *n.get("properties", {}).values(),
                  *n.get("anyOf", []), *([n["items"]] if "items" in n else [])]:
        yield from strict_faults(inner)


def make_module(seed, strict):
    """Writes m.dol. Returns its cases, and for each whether it spells a number as a string."""
    module = Module(random.Random(seed), strict)
    genes = [Gene(module, 1 + i % 3) for i in range(GENES)]
    module.declare("enum Any { " + ", ".join(f"{g.name}({g.name})" for g in genes) + " }\n"
                   "gene Root { has any: Any }\nfun same(all: List<Any>) -> List<Any> { all }")
    Path("m.dol").write_text(module.source)
    cases, respelled = [], []
    for gene in genes * VALUES:
        module.respelled = False
        cases.append((f"m.{gene.name}", gene.value()))
        respelled.append(module.respelled)
    return cases, respelled


def schema_of(strict):
    text = dolc("m.dol", "-Wno-all", "--target", "json-schema", "--root", "m.Root", "-o", "-",
                *["--strict"] * strict)
    return json.loads(text)


def run(judge, seed, failures, counts):
    strict = seed % 3 == 2
    cases, respelled = make_module(seed, strict)
    schema, errors = schema_of(strict), errors_of(cases)
    output = [] if strict else written([case for case, codes in zip(cases, errors) if not codes])
    verdicts = judge(schema, cases + output)
    inexact = {name for name, _ in cases[:GENES] if admits_more(schema, name, set())}

    def check(name, case, holds):
        counts[name] += 1
        failures[name] += [] if holds else [f"seed {seed}: {json.dumps(case, ensure_ascii=False)}"]

    for case, codes, valid, as_string in zip(cases, errors, verdicts, respelled):
        if not codes and not strict:
            check("the schema accepts what DOL accepts", case, valid)
        if codes and case[0] not in inexact and not as_string:
            check(f"the {'strict ' * strict}schema rejects what DOL does, unless it lists a rule",
                  case, not valid)
        if valid and strict:
            check("DOL can read what the strict schema accepts", case, not codes & SHAPE_ERRORS)
    for case, valid in zip(output, verdicts[len(cases):]):
        check("the schema accepts what DOL writes", case, valid)
    if strict:
        fault = next(strict_faults(schema), None)
        check("the strict schema keeps to its subset", fault, fault is None)


def main():
    judge, first, count = globals()[f"judge_with_{sys.argv[1]}"], *map(int, sys.argv[2:])
    failures, counts = defaultdict(list), Counter()
    for seed in range(first, first + count):
        run(judge, seed, failures, counts)
    for name, cases in sorted(counts.items()):
        print("not ok" if failures[name] else "ok", f"{name} ({cases} cases)")
        for failure in failures[name][:5]:
            print("#", failure[:600])
    print("ok" if len(counts) == 6 or count < 3 else "not ok", "every property was tested")


main()
