"""Prints what `dolc breaking` reports for each pair of versions in a file like changes.txt.
usage: changes.py DOLC CHANGES FOLDER"""
import json
import os
import re
import shutil
import subprocess
import sys

CHANGE = re.compile(r"[a-z-]+ [\w.]+( [-+*/])? (source|wire|abi)[a-z,]*( through .*)?$")
FILE = re.compile(r"^// file: (.*)\n", re.M)


def write(folder, name, text):
    """Writes a version and returns its path. This is a folder if the text contains several
    files."""
    if not FILE.search(text):
        path = f"{folder}/{name}.dol"
        with open(path, "w", encoding="utf-8") as f:
            f.write(text if text.startswith("module ") else "module m @ 1.0.0\n" + text)
        return path
    path = f"{folder}/{name}"
    shutil.rmtree(path, ignore_errors=True)
    os.mkdir(path)
    parts = FILE.split(text)[1:]
    for file, content in zip(parts[::2], parts[1::2]):
        with open(f"{path}/{file}", "w", encoding="utf-8") as f:
            f.write(content)
    return path


def told(dolc, folder, old, new):
    paths = [write(folder, "old", old), write(folder, "new", new)]
    # wire.txt has the changes that break old readers.
    run = subprocess.run([dolc, "breaking", *paths, "--ignore", "old-readers", "--format", "json"],
                         capture_output=True, text=True)
    found = []
    for d in json.loads(run.stdout)["diagnostics"]:
        facts = d.get("facts")
        if not facts:
            found.append(f"{d['code']} {d['message']}")
            continue
        through = f" through {','.join(facts['through'])}" if "through" in facts else ""
        found.append(f"{facts['change']} {facts['name']} {','.join(facts['breaks'])}{through}")
    return found, run.returncode


def main():
    dolc, changes, folder = sys.argv[1:]
    text = open(changes, encoding="utf-8").read().split("=== ", 1)[1]
    for case in text.split("\n=== "):
        name, body = case.split("\n", 1)
        old, new = body.split("\n---\n", 1)
        lines = new.rstrip().split("\n")
        expected = [l for l in lines if CHANGE.match(l)]
        new = "\n".join(l for l in lines if not CHANGE.match(l)) + "\n"
        found, code = told(dolc, folder, old + "\n", new)
        good = sorted(found) == sorted(expected) and code == (1 if expected else 0)
        print(f"{'ok' if good else 'not ok'} {name}")
        if not good:
            print("  expected", expected, "\n  told    ", found, "exit", code)


main()
