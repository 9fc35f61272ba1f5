"""Compares the findings of `dolc breaking` with those in wire.txt, and with the results of passing
the documents of each case between its two versions.
usage: wire.py DOLC CASES FOLDER"""
import json
import pathlib
import re
import subprocess
import sys

DOLC, CASES, FOLDER = sys.argv[1:]
MARKED = re.compile(r"^(old|new|told|means): (.*)\n", re.M)


def dolc(*arguments):
    return subprocess.run([DOLC, *arguments], cwd=FOLDER, capture_output=True, text=True,
                          check=False)


def findings():
    """Returns the findings as text, and the directions that they call broken."""
    run = dolc("breaking", "old.dol", "new.dol", "--ignore", "binaries", "--format", "json")
    told, broken = [], set()
    for d in json.loads(run.stdout)["diagnostics"]:
        facts = d.get("facts", {"change": d["code"], "name": d["message"], "breaks": []})
        parties = [p for p in facts["breaks"] if p != "wire"] + facts.get("wire", [])
        told.append(f"{facts['change']} {facts['name']} {','.join(parties)}")
        broken.update(facts.get("wire", []))
    return sorted(told), broken


def read(version, documents):
    """Returns the documents as the version writes them and their meanings, or None if it refuses
    one."""
    run = dolc("run", f"{version}_echo.dol", "--call", "m.echo", "--args", f"[{documents}]")
    assert run.returncode == 0 or "E03" not in run.stderr and "E04" not in run.stderr, run.stderr
    return json.loads(run.stdout) if run.returncode == 0 else None


def is_misread(writer, reader, documents):
    """Old data is whatever the old version accepts, and new data is what the new one writes."""
    own = read(writer, documents)
    assert own, f"the {writer} version refuses {documents}"
    other = read(reader, documents if writer == "old" else json.dumps(own[0]))
    return not other or other[1] != own[1]


def prepare(version, text):
    """Writes a version, and a copy with a function that reads values. Returns its documents."""
    marked = MARKED.findall(text)
    source = "module m @ 1.0.0\n" + MARKED.sub("", text)
    meaning = dict(marked).get("means", '""')
    echo = ("fun echo(all: List<A>) -> (List<A>, List<String>) {\n"
            f"    (all, all.map(|a| ({meaning}).to_string()))\n}}\n")
    pathlib.Path(FOLDER, f"{version}.dol").write_text(source, encoding="utf-8")
    pathlib.Path(FOLDER, f"{version}_echo.dol").write_text(source + echo, encoding="utf-8")
    return f"[{dict(marked)[version]}]"


def check(name, body):
    old, new = body.split("---\n")
    old_documents, new_documents = prepare("old", old), prepare("new", new)
    expected = sorted(text for mark, text in MARKED.findall(new) if mark == "told")
    told, broken = findings()
    observed = {party for party, fails in (("old-writers", is_misread("old", "new", old_documents)),
                                           ("old-readers", is_misread("new", "old", new_documents)))
                if fails}
    good = told == expected and broken == observed
    print(f"{'ok' if good else 'not ok'} {name}")
    if not good:
        print(f"  expected {expected}\n  told     {told}\n  observed {sorted(observed)}")


for case in pathlib.Path(CASES).read_text(encoding="utf-8").split("\n=== ")[1:]:
    check(*(case + "\n").split("\n", 1))
