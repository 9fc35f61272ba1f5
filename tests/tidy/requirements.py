"""Checks that docs/internals/requirements.md has all its rows, and that each names a test."""
import fnmatch
import os
import re

from checks import check, files, read

ROWS = {"E": 49, "Q": 22, "X": 20, "A": 21, "R": 7}
ROW = re.compile(r"^\| ([A-Z]\d+) \|.*\|(.*)\|$", re.M)
NAME = re.compile(r"`([^`]+)`")


def is_test(name, aliases, cases):
    """Any file in tests/ can be a test, whatever its language."""
    if name in aliases:
        return all(is_test(one, aliases, cases) for one in aliases[name])
    if name.startswith("tests/"):
        return os.path.isfile(name)
    return os.path.isfile("tests/specs/enr/" + name) or bool(fnmatch.filter(cases, name))


def is_command(name):
    commands = re.findall(r'^COMMAND\("(\w*)", (\w+),', read("runtime/enr/cli/commands.def"), re.M)
    return any(f"{name} ".startswith(" ".join(f"enr {group} {word}".split()) + " ") for group, word in commands)


@check("every requirement names a test")
def untested_requirements():
    page = read("docs/internals/requirements.md")
    cases = [line.split("\t")[0] for table in files("tests/specs", ".tsv")
             for line in read(table).splitlines()]
    # The table "Test names" gives some scripts a short name.
    aliases = {name: NAME.findall(meaning)
               for name, meaning in re.findall(r"^\| `(\w+)` \| (.*) \|$", page, re.M)}
    rows = ROW.findall(page)
    expected = [f"{kind}{number + 1}" for kind, count in ROWS.items() for number in range(count)]
    for row in sorted({*expected, *dict(rows)}):
        count = [one for one, _ in rows].count(row)
        if count != (row in expected):
            yield f"{row}: the page has this row {count} times"
    for row, cell in rows:
        names = NAME.findall(cell)
        tests = [name for name in names if is_test(name, aliases, cases)]
        for name in names:
            if name not in tests and not is_command(name):
                yield f"{row}: there is no test `{name}`"
        if not tests:
            yield f"{row}: the row names no test"
