#!/usr/bin/env python3
"""Edits of constraints on small numbers: whether a value that was valid is lost is found out by trying
all values, and compared with what `dolc breaking` says.

  edits.py draw SEED COUNT OLD NEW   writes both versions; each gene of NEW has a label
  edits.py label OLD NEW             computes the labels again; exit 1 if one is wrong
  edits.py compare NEW ANSWER        compares the labels with the JSON of `dolc breaking`
"""
import json
import pathlib
import random
import re
import sys

sys.path.insert(0, str(pathlib.Path(__file__).resolve().parent.parent / "prove"))
from judge import RANGES, Drawer, Trap, compiled  # noqa: E402

EXAMPLE = re.compile("was valid, and is not any more|is valid now, and was not before")
GENE = re.compile(r"(?:// (fine|breaks)\n)?gene (\w+) \{\n((?:    has \w+: \w+\n)+)\n"
                  r"    constraint c \{\n        ((?:.|\n)*?)\n    \}\n\}\n")


def genes(path):
    """Label, name, names and type of the fields, and condition of each gene."""
    text = pathlib.Path(path).read_text(encoding="utf-8")
    for label, name, fields, condition in GENE.findall(text):
        parts = re.findall(r"has (\w+): (\w+)", fields)
        yield label, name, [p[0] for p in parts], parts[0][1], " ".join(condition.split())


def accepts(condition, *values):
    try:
        return bool(condition(*values))
    except Trap:
        return False


def label(names, kind, old, new):
    before, after = compiled(old, names, kind), compiled(new, names, kind)
    every = range(RANGES[kind][0], RANGES[kind][1] + 1)
    values = ((a,) for a in every) if len(names) == 1 else ((a, b) for a in every for b in every)
    lost = any(accepts(before, *v) and not accepts(after, *v) for v in values)
    return "breaks" if lost else "fine"


def edited(condition, draw):
    """Changes a number, an operator or a junction, or adds a condition."""
    changes = []
    for match in re.finditer(r"\b\d+\b|<=|>=|==|!=|<|>|\band\b|\bor\b", condition):
        word = match.group()
        if word.isdigit():
            new = str(min(127, max(0, int(word) + draw.random.choice([-2, -1, 1, 2, 10]))))
        elif word in ("and", "or"):
            new = "or" if word == "and" else "and"
        else:
            new = draw.random.choice(["<", "<=", ">", ">="])
        changes.append(condition[:match.start()] + new + condition[match.end():])
    changes.append(f"({condition}) and ({draw.comparison()})")
    changes.append(f"({condition}) or ({draw.comparison()})")
    return draw.random.choice(changes)


def gene(name, names, kind, condition, comment=""):
    fields = "".join(f"    has {n}: {kind}\n" for n in names)
    return f"\n{comment}gene {name} {{\n{fields}\n    constraint c {{\n        {condition}\n    }}\n}}\n"


def draw_all(seed, count, old_path, new_path):
    wanted, number = {"fine": count // 2, "breaks": count - count // 2}, 0
    old_text = new_text = "module edits @ 1.0.0\n"
    while any(wanted.values()):
        number += 1
        draw = Drawer(f"{seed}.{number}", 1 + number % 2)
        old = draw.condition(3)
        new = edited(old, draw)
        given = label(draw.names, draw.kind, old, new)
        if old == new or not wanted[given]:
            continue
        wanted[given] -= 1
        name = f"G{count - sum(wanted.values())}"
        old_text += gene(name, draw.names, draw.kind, old)
        new_text += gene(name, draw.names, draw.kind, new, f"// {given}\n")
    pathlib.Path(old_path).write_text(old_text, encoding="utf-8")
    pathlib.Path(new_path).write_text(new_text, encoding="utf-8")


def check_labels(old_path, new_path):
    before = {name: condition for _, name, _, _, condition in genes(old_path)}
    wrong = [name for given, name, names, kind, new in genes(new_path)
             if label(names, kind, before[name], new) != given]
    print("wrong labels:", *wrong) if wrong else None
    return not wrong


def compare(new_path, answer_path):
    told, shown = set(), set()
    for d in json.loads(pathlib.Path(answer_path).read_text(encoding="utf-8"))["diagnostics"]:
        if "facts" in d:
            name = d["facts"]["name"].split(".")[0]
            told.add(name)
            if any(EXAMPLE.search(n) for n in d.get("notes", [])):
                shown.add(name)
    wrong = count = 0
    for given, name, *_ in genes(new_path):
        count += 1
        if (given == "breaks") != (name in told) or (given == "breaks" and name not in shown):
            print(f"{name}: {given}; told: {name in told}, with a value: {name in shown}")
            wrong += 1
    print(f"{count} edits, {wrong} wrong")
    return count > 0 and wrong == 0


def main():
    command, *args = sys.argv[1:]
    if command == "draw":
        draw_all(args[0], int(args[1]), *args[2:])
        return 0
    return 0 if {"label": check_labels, "compare": compare}[command](*args) else 1


if __name__ == "__main__":
    sys.exit(main())
