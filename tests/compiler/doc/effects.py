"""Finds functions that can trap according to their HIR but not according to their documentation.

usage: effects.py DOLC FOLDER FILE...
It prints MODULE.FUNCTION, one on each line. The two sources are independent: the documentation
contains what the checker has found in the source text, and HIR contains the operations."""
import pathlib
import re
import subprocess
import sys

dolc, folder, *files = sys.argv[1:]
subprocess.run([dolc, "doc", *files, "--pages", "markdown", "-W", "no-all", "-o", folder], check=True)
told = {}
for page in pathlib.Path(folder).rglob("*.md"):
    name = None
    for line in page.read_text(encoding="utf-8").splitlines():
        if line.startswith("### "):
            heading = re.match(r"### fun (\w+) ", line)
            name = heading and f"{page.stem}.{heading[1]}"
        elif line.startswith("- **Effects** ") and name:
            told.setdefault(name, line)
hir = subprocess.run([dolc, "dump", "--stage", "hir", *files], check=True, capture_output=True, text=True).stdout
for function, flags in re.findall(r"^fun free ([\w.]+)\(.*\[(.*)\] \{$", hir, re.M):
    if re.search(r"\btraps\b", flags) and "may trap" not in told.get(function, "may trap"):
        print(function)
if len(told) < 5:
    sys.exit("there is nothing to compare")
