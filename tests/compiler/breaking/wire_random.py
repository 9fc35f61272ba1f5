"""Makes random types and edits them, then lets each version read documents of the other.
usage: wire_random.py DOLC FOLDER SEED COUNT"""
import copy
import json
import pathlib
import random
import re
import subprocess
import sys

DOLC, FOLDER, SEED, COUNT = sys.argv[1:]
rng = random.Random(SEED)
DOCUMENTS = 25
VALUES = {"UInt8": [0, 255], "Int8": [-128, 1], "Int32": [-70000, 7], "Float64": [0.5, 2],
          "Bool": [True], "String": ["", "a", "Aa"], "Char": ["a"], "Word": ["a", "bc"],
          "Json": [None, {"z": [1]}, "a", 3], "Option<UInt8>": [None, 9],
          "Option<String>": [None, ""],
          "List<UInt8>": [[], [1, 1]], "Set<UInt8>": [[1, 2]], "List<String>": [["a"]],
          "Map<String, UInt8>": [{}, {"a": 1}], "(UInt8, UInt8)": [[1, 1]]}
DEFAULTS = {"UInt8": "1", "Int32": "2", "String": '""', "Option<UInt8>": "Some(1)"}
PRELUDE = 'module m @ 1.0.0\ntype Word = String where value.matches("^[a-z]+$")\n'


def field(name):
    return {"name": name, "key": name, "type": rng.choice(list(VALUES)),
            "default": rng.random() < 0.3}


def record():
    return {"fields": [field(n) for n in rng.sample("abc", rng.randint(1, 2))], "rest": None}


def variant(name):
    return {"name": name, "key": name, "payload": rng.choice([None, record(), record()])}


def new_type():
    t = {"open": rng.random() < 0.5, "omit_none": rng.random() < 0.5}
    if rng.random() < 0.6:
        return {**t, "record": record()}
    return {**t, "form": rng.choice([None, 'tag = "t"', "untagged"]),
            "variants": [variant(n) for n in ("Aa", "Bb")]}


def edit_record(r, may_have_rest):
    f, pick = rng.choice(r["fields"]), rng.randrange(8)
    if pick == 0 and len(r["fields"]) > 1:
        r["fields"].remove(f)
    elif pick == 1 and all(g["name"] != "d" and g["key"] != "d" for g in r["fields"]):
        r["fields"].append(field("d"))
    elif pick in (2, 3):
        f["name" if pick == 2 else "key"] += "x"
    elif pick == 4:
        f["default"] = not f["default"]
    elif pick == 5 and may_have_rest:
        r["rest"] = rng.choice([None, "UInt8", "Json"])
    else:
        f["type"] = rng.choice(list(VALUES))


def edited(t):
    t, pick = copy.deepcopy(t), rng.randrange(10)
    if pick < 2:
        t[("open", "omit_none")[pick]] ^= True
    elif "record" in t:
        edit_record(t["record"], True)
    elif pick == 2:
        t["form"] = rng.choice([None, 'tag = "t"', "untagged"])
    elif pick == 3:
        t["variants"].reverse()
    elif pick == 4 and len(t["variants"]) == 2:
        t["variants"].insert(rng.randint(0, 2), variant("Cc"))
    elif pick == 5:
        rng.choice(t["variants"])[rng.choice(["name", "key"])] += "x"
    elif payload := rng.choice(t["variants"])["payload"]:
        edit_record(payload, False)
    return t


def default_of(f, t):
    """Only the fields of a gene have defaults."""
    return DEFAULTS.get(f["type"]) if f["default"] and "record" in t else None


def is_open(t):
    return t["open"] and not t.get("record", {}).get("rest")


def source(name, t):
    options = [o for o in ("open" * is_open(t), "omit_none" * t["omit_none"], t.get("form")) if o]
    head = f"@json({', '.join(options)}) " if options else ""
    if "record" in t:
        rows = [f'@json("{f["key"]}") has {f["name"]}: {f["type"]}'
                + (f" = {default_of(f, t)}" if default_of(f, t) else "")
                for f in t["record"]["fields"]]
        if t["record"]["rest"]:
            rows.append(f"@json(rest) has more: Map<String, {t['record']['rest']}>")
        return f"{head}gene {name} {{ {'; '.join(rows)} }}\n"
    rows = []
    for v in t["variants"]:
        is_nameless = v["payload"] and t["form"] == "untagged"
        row = v["name"] if is_nameless else f'@json("{v["key"]}") {v["name"]}'
        fields = [f'@json("{f["key"]}") {f["name"]}: {f["type"]}'
                  for f in (v["payload"] or {}).get("fields", [])]
        rows.append(row + (f" {{ {', '.join(fields)} }}" if fields else ""))
    return f"{head}enum {name} {{ {', '.join(rows)} }}\n"


def members(r, t):
    found = {f["key"]: rng.choice(VALUES[f["type"]]) for f in r["fields"]
             if rng.random() < 0.6 or not (default_of(f, t) or f["type"].startswith("Option"))}
    if r["rest"] and rng.random() < 0.7:
        declared = {f["key"] for f in r["fields"]}
        found.update({key: rng.choice(VALUES[r["rest"]]) for key in "dz" if key not in declared})
    elif is_open(t) and rng.random() < 0.5:
        found["z"] = [True]
    return found


def document(t):
    if "record" in t:
        return members(t["record"], t)
    v = rng.choice(t["variants"])
    if t["form"] == 'tag = "t"':
        return {"t": v["key"], **members(v["payload"] or {"fields": [], "rest": None}, t)}
    if not v["payload"]:
        return v["key"]
    return members(v["payload"], t) if t["form"] else {v["key"]: members(v["payload"], t)}


def dolc(*arguments, given=None):
    run = subprocess.run([DOLC, *arguments], cwd=FOLDER, input=given, capture_output=True,
                         text=True, check=False)
    assert run.stdout, run.stderr
    return json.loads(run.stdout)


def write(version, types):
    text = PRELUDE + "".join(source(f"T{i}", t) for i, t in enumerate(types))
    fields = "; ".join(f"has t{i}: List<T{i}> = []" for i in range(len(types)))
    text += f"gene All {{ {fields} }}\nfun echo(all: All) -> All {{ all }}\n"
    pathlib.Path(FOLDER, f"{version}.dol").write_text(text, encoding="utf-8")
    return {f"t{i}": [document(t) for _ in range(DOCUMENTS)] for i, t in enumerate(types)}


def refused(version, documents):
    """Returns the numbers of the types with a document that the version refuses."""
    lines = "".join(json.dumps({key: some}) + "\n" for key, some in documents.items())
    found = dolc("check", f"{version}.dol", "--data", "-", "--data-format", "jsonl", "--as", "All",
                 "--max-errors", "100000", "--format", "json", given=lines)["diagnostics"]
    return {d["start"]["line"] - 1 for d in found if d["code"].startswith("E09")}


def main():
    olds = [new_type() for _ in range(int(COUNT))]
    news = [edited(edited(t)) if rng.random() < 0.4 else edited(t) for t in olds]
    old_documents, new_documents = write("old", olds), write("new", news)
    assert not refused("old", old_documents)
    written = dolc("run", "new.dol", "--call", "m.echo", "--args", "-",
                   given=json.dumps([new_documents]))
    found = dolc("breaking", "old.dol", "new.dol", "--format", "json")["diagnostics"]
    for party, observed in (("old-writers", refused("new", old_documents)),
                            ("old-readers", refused("old", written))):
        told = {int(re.match(r"T(\d+)", d["facts"]["name"])[1]) for d in found
                if party in d["facts"].get("wire", [])}
        for i in sorted(observed - told):
            print(f"{source('Old', olds[i])}{source('New', news[i])}")
        # The other findings are about data that is misread, or that the documents happen to lack.
        good = observed <= told and len(observed) >= 0.75 * len(told) > 0
        print(f"{'ok' if good else 'not ok'} {party}: {len(told)} told, {len(observed)} observed")


main()
