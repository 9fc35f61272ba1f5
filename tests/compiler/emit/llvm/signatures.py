"""Writes two modules for a test of calling conventions: callee.dol with functions of random
signatures, and caller.dol, whose functions call them and return what they got.

usage: signatures.py FOLDER COUNT SEED"""

import random
import sys
from pathlib import Path

GENES = """
pub gene Metres { type: Float64 }
pub gene Tiny { type: UInt8 }
pub gene Name { type: String }
pub gene Colour { type: enum { Red, Green, Blue } }
pub gene Point { has x: Float32 has y: Float32 has z: Float32 }
pub gene Corner { has x: Float64 has y: Float64 has z: Float64 has w: Float64 }
pub gene Mixed { has a: UInt8 has b: Float32 has c: Int16 }
pub gene Wide { has a: UInt64 has b: String has c: Bool }
pub gene Shape { type: enum { Dot, Circle(Float64), Box { w: UInt16, h: Float32 } } }
"""
NAMES = "Metres, Tiny, Name, Colour, Point, Corner, Mixed, Wide, Shape"


def number(least, greatest):
    return lambda r: str(r.randint(least, greatest))


def real(r):
    return f"{r.randint(-999, 999)}.{r.choice(['0', '25', '5', '75'])}"


SCALARS = {
    "Bool": lambda r: r.choice(["true", "false"]),
    "Int8": number(-128, 127), "Int16": number(-32768, 32767), "Int32": number(-2**31, 2**31 - 1),
    "Int64": number(-2**62, 2**62), "UInt8": number(0, 255), "UInt16": number(0, 65535),
    "UInt32": number(0, 2**32 - 1), "UInt64": number(0, 2**64 - 1),
    "Float32": real, "Float64": real, "Char": lambda r: f"'{r.choice('abcxyz')}'",
}
OTHERS = {
    "String": lambda r: f'"{"x" * r.randint(0, 9)}"',
    "List<UInt8>": lambda r: f"[{', '.join(str(r.randint(0, 9)) for _ in range(r.randint(0, 3)))}]",
    "Metres": lambda r: f"Metres({real(r)})",
    "Tiny": lambda r: f"Tiny({r.randint(0, 255)})",
    "Name": lambda r: f'Name("{"n" * r.randint(0, 9)}")',
    "Colour": lambda r: f"Colour::{r.choice(['Red', 'Green', 'Blue'])}",
    "Point": lambda r: f"Point {{ x: {real(r)}, y: {real(r)}, z: {real(r)} }}",
    "Corner": lambda r: f"Corner {{ x: {real(r)}, y: {real(r)}, z: {real(r)}, w: {real(r)} }}",
    "Mixed": lambda r: f"Mixed {{ a: {r.randint(0, 255)}, b: {real(r)}, c: {r.randint(-9, 9)} }}",
    "Wide": lambda r: f'Wide {{ a: {r.randint(0, 2**64 - 1)}, b: "w", c: true }}',
    "Shape": lambda r: r.choice(["Shape::Dot", f"Shape::Circle({real(r)})",
                                 f"Shape::Box {{ w: {r.randint(0, 9)}, h: {real(r)} }}"]),
}


def pick(r):
    """A type, and a function that makes a literal of it."""
    kind = r.randrange(8)
    if kind < 3:
        return r.choice(list(SCALARS.items()))
    if kind < 5:
        return r.choice(list(OTHERS.items()))
    (a, make_a), (b, make_b) = (r.choice(list(SCALARS.items())) for _ in range(2))
    if kind == 5:
        return f"({a}, {b})", lambda r: f"({make_a(r)}, {make_b(r)})"
    if kind == 6:
        return f"Option<{a}>", lambda r: r.choice(["None", f"Some({make_a(r)})"])
    return f"Result<{a}, {b}>", lambda r: r.choice([f"Ok({make_a(r)})", f"Err({make_b(r)})"])


def main():
    folder, count, r = Path(sys.argv[1]), int(sys.argv[2]), random.Random(int(sys.argv[3]))
    callee, caller, names = ["module callee @ 1.0.0", GENES], [], []
    for n in range(count):
        params = [pick(r) for _ in range(r.randint(1, 12))]
        listed = ", ".join(f"p{i}: {t}" for i, (t, _) in enumerate(params))
        # One function returns a parameter, the other as many as fit a tuple.
        k = r.randrange(len(params))
        some = sorted(r.sample(range(len(params)), min(len(params), r.randint(2, 5))))
        several = ", ".join(f"p{i}" for i in some) if len(some) > 1 else "p0, p0"
        types = ", ".join(params[i][0] for i in (some if len(some) > 1 else [0, 0]))
        callee += [f"pub fun one{n}({listed}) -> {params[k][0]} {{ p{k} }}",
                   f"pub fun some{n}({listed}) -> ({types}) {{ ({several}) }}"]
        given = [make(r) for _, make in params]
        names += [f"one{n}", f"some{n}"]
        caller += [f"pub fun call{n}() -> ({params[k][0]}, ({types})) {{",
                   f"    (one{n}({', '.join(given)}), some{n}({', '.join(given)}))", "}"]
    (folder / "callee.dol").write_text("\n".join(callee) + "\n")
    head = ["module caller @ 1.0.0", f"use callee.{{ {NAMES}, {', '.join(names)} }}"]
    (folder / "caller.dol").write_text("\n".join(head + caller) + "\n")


main()
