"""Feeds mutated JSON and wrong objects to the package, and checks that its memory does not grow.

usage: fuzz.py TABLE ROUNDS
"""
import ctypes
import gc
import pathlib
import random
import sys

import features as f
from features.wanted import Job

ROWS = pathlib.Path(sys.argv[1]).read_bytes().split(b"\n")[1:]
SEEDS = [(Job, row.split(b"\t")[1]) for row in ROWS if row.startswith(b"valid")] + [
    (f.Nested, b'{"set":["b","a"],"map":{"k":[1,2]},"pairs":[[{"x":1},"amber"]],"twice":{"Some":3},'
               b'"outcome":{"Err":"e"},"boxed":{"content":{"x":2}},"path":["\\u00e9"],"any":[{}]}'),
    (f.Shape, b'{"Segment":[{"x":1,"y":2},{"x":-3}]}'),
    (f.Tree, b'{"children":[{"children":[]},{"children":[{"children":[]}]}]}'),
    (f.Shop, b'{"stock":{"a":999999,"b":0},"takings":17}'),
] * 4
PIECES = [b'"', b"{", b"}", b"[", b"]", b",", b":", b"null", b"\\u", b"\xff", b"9", b"1e999",
          b"-", b""]
OBJECTS = [None, True, -1, 7, 2**70, 1.5, "", "a", "\ud800", b"a", [], [1], [300], ("a",), {"a"},
           (True, "a"), (True, ""), {"a": [1]}, {"a": [101]}, {1: 2}, {f.ORIGIN: f.Light.Red},
           f.Some(None), f.Some("a"), f.Ok(1), f.Err(1), f.ORIGIN, f.Path(["a"]), object()]


class Host:
    def __init__(self, choose):
        self.price = lambda _part: choose(OBJECTS)

    def sold(self, _article, left):
        if left % 2:
            raise KeyError


def mutated(rng, text):
    for _ in range(rng.randrange(3)):
        at = rng.randrange(len(text) + 1)
        piece = rng.choice(PIECES) if rng.random() < 0.7 else bytes([rng.randrange(256)])
        text = text[:at] + piece + text[at + rng.randrange(3):]
    return text


def read(rng):
    cls, seed = rng.choice(SEEDS)
    written = cls.from_json(mutated(rng, seed)).to_json()
    try:
        assert cls.from_json(written).to_json() == written
    except f.ValidationError as error:
        raise AssertionError(written) from error


def construct(rng):
    f.echo(f.Nested(**{rng.choice(f.Nested.__slots__): rng.choice(OBJECTS)}))


def call(rng):
    shop = f.Shop.open()
    shop.add(rng.choice(["a", "a", "a", 1]), rng.choice([0, 1, 2, 10**7]))
    shop.sell("a")
    f.articles(shop)


def run(seed, rounds):
    rng = random.Random(seed)
    f.set_host(Host(rng.choice))
    outcomes = set()
    for _ in range(rounds):
        for action in read, construct, call:
            try:
                action(rng)
                outcomes.add((action, True))
            except (f.ValidationError, f.Trap, KeyError) as error:
                str(error)
                outcomes.add((action, False))
    assert len(outcomes) == 6, "each action must both succeed and fail"


class Mallinfo(ctypes.Structure):
    _fields_ = [("fields", ctypes.c_size_t * 10)]


def in_use():
    """Returns Python's blocks, the references to shared objects, and with glibc, malloc's bytes."""
    gc.collect()
    shared = [*OBJECTS, *f.Light, f.Nested, f.Point, f.Name, f.Shop, ()]
    mallinfo = getattr(ctypes.CDLL(None), "mallinfo2", None)
    if mallinfo:
        mallinfo.restype = Mallinfo
    allocated = mallinfo().fields[7] if mallinfo else 0  # uordblks
    return sys.getallocatedblocks(), sum(map(sys.getrefcount, shared)), allocated


run(1, 1000)  # fills the caches of the interpreter
in_use()
before = in_use()
run(2, int(sys.argv[2]))
blocks, references, allocated = (new - old for new, old in zip(in_use(), before))
print(f"growth: {blocks} blocks, {references} references, {allocated} bytes")
assert blocks < 200 and abs(references) < 200 and allocated < 64_000
