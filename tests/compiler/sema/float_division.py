"""Applies the first fix of every error in FILE and prints the new text.
usage: float_division.py DOLC FILE"""
import json
import subprocess
import sys

dolc, path = sys.argv[1:]
run = subprocess.run([dolc, "check", path, "--format", "json"], capture_output=True, text=True)
with open(path, "rb") as f:
    text = f.read()
edits = [e for d in json.loads(run.stdout)["diagnostics"] for e in d["fixes"][0]["edits"]]
for edit in sorted(edits, key=lambda e: -e["start"]["offset"]):
    text = text[:edit["start"]["offset"]] + edit["text"].encode() + text[edit["end"]["offset"]:]
sys.stdout.write(text.decode())
