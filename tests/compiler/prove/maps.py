#!/usr/bin/env python3
"""Properties of updated maps, and an independent oracle that tests all small maps.

  maps.py label CORPUS          computes every label again; exit 1 if one is wrong
  maps.py compare CORPUS ANSWER compares the labels with what `dolc prove --all` said
  maps.py draw SEED COUNT       prints new claims
"""
import itertools
import random
import re
import sys

import judge

CLAIM = re.compile(r"// (holds|fails)\nfun (\w+)\((.*)\) -> Bool\n    requires (.*)\n"
                   r"    ensures result\n\{\n    let mut n = m\n((?:    .*\n)+)\}\n")
KEYS, VALUES = (0, 1, 2), (0, 1, 2, 200)


# Sums are computed in 64 bits, so that nothing can overflow.
# Building blocks of properties, in DOL and in Python. `s` has the old and the new map.
STEPS = {
    "n.insert(a, x)": lambda s: s.n.update({s.a: s.x}),
    "n.insert(b, x)": lambda s: s.n.update({s.b: s.x}),
    "n.insert(b, 1)": lambda s: s.n.update({s.b: 1}),
    "n.remove(a)": lambda s: s.n.pop(s.a, None),
    "n.remove(b)": lambda s: s.n.pop(s.b, None),
    "if m.contains_key(a) { n.remove(b) }": lambda s: s.a in s.m and s.n.pop(s.b, None),
    "if a != b { n.insert(a, 2) }": lambda s: s.a != s.b and s.n.update({s.a: 2}),
}
NUMBERS = {
    "n.values().map(|v| v as UInt64).sum()": lambda s: sum(s.n.values()),
    "m.values().map(|v| v as UInt64).sum()": lambda s: sum(s.m.values()),
    "n.values().filter(|v| v > 1).map(|v| v as UInt64).sum()": lambda s: sum(v for v in s.n.values() if v > 1),
    "m.values().filter(|v| v > 1).map(|v| v as UInt64).sum()": lambda s: sum(v for v in s.m.values() if v > 1),
    "(n.get(a).unwrap_or(0) as UInt64)": lambda s: s.n.get(s.a, 0),
    "(m.get(a).unwrap_or(0) as UInt64)": lambda s: s.m.get(s.a, 0),
    "(m.get(b).unwrap_or(0) as UInt64)": lambda s: s.m.get(s.b, 0),
    "(x as UInt64)": lambda s: s.x,
}
COUNTS = {
    "n.len()": lambda s: len(s.n),
    "m.len()": lambda s: len(s.m),
    "(m.len() + 1)": lambda s: len(s.m) + 1,
    "n.values().filter(|v| v > 0).len()": lambda s: sum(v > 0 for v in s.n.values()),
    "m.values().filter(|v| v > 0).len()": lambda s: sum(v > 0 for v in s.m.values()),
}
TRUTHS = {
    "n.contains_key(a)": lambda s: s.a in s.n,
    "m.contains_key(b)": lambda s: s.b in s.m,
    "n.values().all(|v| v <= 2)": lambda s: all(v <= 2 for v in s.n.values()),
    "m.values().all(|v| v <= 2)": lambda s: all(v <= 2 for v in s.m.values()),
    "n.values().any(|v| v == 1)": lambda s: any(v == 1 for v in s.n.values()),
    "a == b": lambda s: s.a == s.b,
    "x <= 2": lambda s: s.x <= 2,
}
SIGNS = {"==": lambda a, b: a == b, "<=": lambda a, b: a <= b, "<": lambda a, b: a < b}


class State:
    def __init__(self, m, a, b, x):
        self.m, self.n, self.a, self.b, self.x = m, dict(m), a, b, x


def number(text, s):
    if " plus " in text:
        left, right = text.split(" plus ")
        return number(left, s) + number(right, s)
    return (NUMBERS.get(text) or COUNTS[text])(s)


def truth(text, s):
    """Conditions are joined by `or`, from left to right."""
    if " or " in text:
        return any(truth(part, s) for part in text.split(" or "))
    if text.startswith("not "):
        return not truth(text[4:], s)
    if text in TRUTHS:
        return TRUTHS[text](s)
    for sign, compare in SIGNS.items():
        if f" {sign} " in text:
            left, right = text.split(f" {sign} ")
            return compare(number(left, s), number(right, s))
    raise ValueError(text)


def states():
    for values in itertools.product((None, *VALUES), repeat=len(KEYS)):
        m = {k: v for k, v in zip(KEYS, values) if v is not None}
        for a, b, x in itertools.product(KEYS, KEYS, VALUES):
            yield State(m, a, b, x)


def label(condition, lines):
    last = lines[-1].replace(" + ", " plus ").replace("(m.len() plus 1)", "(m.len() + 1)")
    for s in states():
        if condition != "true" and not truth(condition, s):
            continue
        for line in lines[:-1]:
            STEPS[line](s)
        if not truth(last, s):
            return "fails"
    return "holds"


def claims(path):
    with open(path, encoding="utf-8") as file:
        return CLAIM.findall(file.read())


def lines_of(body):
    """The statements, each on one line."""
    return [line.strip() for line in re.sub(r"\n {8}", " ", body).splitlines()]


def check_labels(path):
    wrong = 0
    for given, name, _, condition, body in claims(path):
        if label(condition, lines_of(body)) != given:
            print(f"{name} is labelled '{given}', and that is wrong")
            wrong += 1
    return wrong


def comparison(r):
    kind = r.random()
    if kind < 0.3:
        return r.choice(["", "not "]) + r.choice(list(TRUTHS))
    group = list(NUMBERS if kind < 0.75 else COUNTS)
    left, right = r.choice(group), r.choice(group)
    if kind < 0.5:
        left = f"{left} + {r.choice(group)}"
    if kind < 0.4:
        right = f"{right} + {r.choice(group)}"
    return f"{left} {r.choice(list(SIGNS))} {right}"


def draw(seed, count):
    """Half of the properties hold, so that guessing one verdict scores badly."""
    r, wanted, made = random.Random(seed), {"holds": count // 2, "fails": count - count // 2}, 0
    known = set()
    while made < count:
        condition = r.choice(["m.values().all(|v| v <= 2)", "x <= 2", "a == b", "not a == b", "true"])
        lines = r.sample(list(STEPS), r.randint(1, 3)) + [comparison(r)]
        if r.random() < 0.5:
            lines[-1] += " or " + comparison(r)
        if not any("n." in part for part in lines[-1].split(" or ")) or tuple(lines) in known:
            continue
        given = label(condition, lines)
        if not wanted[given]:
            continue
        known.add(tuple(lines))
        wanted[given] -= 1
        made += 1
        body = "\n    ".join(lines)
        print(f"\n// {given}\nfun m{made}(m: Map<UInt8, UInt32>, a: UInt8, b: UInt8, x: UInt32) -> Bool\n"
              f"    requires {condition}\n    ensures result\n{{\n    let mut n = m\n    {body}\n}}")


def compare(path, answers):
    judge.claims = claims
    return judge.compare(path, answers)


def main():
    command, *args = sys.argv[1:]
    if command == "draw":
        draw(args[0], int(args[1]))
        return 0
    if command == "label":
        return 1 if check_labels(args[0]) else 0
    return 0 if compare(*args) else 1


if __name__ == "__main__":
    sys.exit(main())
