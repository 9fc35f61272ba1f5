"""Checks that docs/internals/requirements.md has all its rows, and that each names an existing test.
usage: requirements.py PAGE, in the top folder"""
import fnmatch
import pathlib
import re
import sys

ROWS = {"E": 49, "Q": 22, "X": 20, "A": 21, "R": 7}
ROW = re.compile(r"^\| ([A-Z]\d+) \|.*\|(.*)\|$", re.M)
NAME = re.compile(r"`([^`]+)`")

page = pathlib.Path(sys.argv[1]).read_text(encoding="utf-8")
cases = [line.split("\t")[0] for table in pathlib.Path("tests/specs").glob("*/*.tsv")
         for line in table.read_text(encoding="utf-8").splitlines()]
commands = re.findall(r"^COMMAND\((\w+),", pathlib.Path("runtime/enr/cli/commands.def").read_text(), re.M)
# The table "Test names" gives some scripts a short name.
aliases = {name: NAME.findall(meaning) for name, meaning in re.findall(r"^\| `(\w+)` \| (.*) \|$", page, re.M)}


def is_test(name):
    if name in aliases:
        return all(map(is_test, aliases[name]))
    if name.startswith("tests/"):
        return pathlib.Path(name).is_file()
    return pathlib.Path("tests/specs/enr", name).is_file() or bool(fnmatch.filter(cases, name))


def is_command(name):
    return name.startswith("enr ") and name.split()[1] in commands


rows = ROW.findall(page)
expected = [f"{prefix}{number + 1}" for prefix, count in ROWS.items() for number in range(count)]
for row in sorted({*expected, *dict(rows)}):
    count = [one for one, _ in rows].count(row)
    if count != (row in expected):
        print(f"{row}: the page has this row {count} times")
for row, cell in rows:
    names = NAME.findall(cell)
    for name in names:
        if not is_test(name) and not is_command(name):
            print(f"{row}: there is no test `{name}`")
    if not any(map(is_test, names)):
        print(f"{row}: the row names no test")
