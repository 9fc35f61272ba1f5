"""Makes valid and invalid spellings of JSON numbers, and computes their value in each type. The
rules are those of RFC 8259 and docs/dol/reference/language.md: an integer must be exact, and a
float is the nearest value of its type."""
import random
import re
import struct
from fractions import Fraction
from itertools import product

NUMBER = re.compile(r"-?(0|[1-9]\d*)(\.\d+)?([eE][+-]?\d+)?")
INTEGERS = {f"{s}{bits}": (-(s == "i") << (bits - 1), (1 << (bits - (s == "i"))) - 1)
            for s in "ui" for bits in (8, 16, 32, 64)}
WHOLE = ("0", "00", "7", "07", "127", "128", "255", "256", "32768", "65536", "2147483648", "4294967295", "4294967296",
         "9007199254740993", "9223372036854775807", "9223372036854775808", "18446744073709551615",
         "18446744073709551616", "340282356779733661637539395458142568448", "1" + "0" * 40, "")
SIGNS = *[""] * 6, *["-"] * 6, "+", "--", "- "
FRACTIONS = *[""] * 9, ".0", ".5", ".", ".000000059604644775390625", ".00000005960464477539062500001"
EXPONENTS = *[""] * 12, "e0", "E2", "e+2", "e-2", "e02", "e", "e+", "e2.0", "e30", "e-45", "e308", "e-330", "e400"


def spellings(count):
    """Returns `count` pairs (type, text). They are always the same, and all types are equally
    frequent."""
    texts = [text for text in map("".join, product(SIGNS, WHOLE, FRACTIONS, EXPONENTS)) if text]
    names = [*INTEGERS, "f32", "f64"]
    rng = random.Random(1)
    return [(names[i % len(names)], text) for i, text in enumerate(rng.sample(texts, count))]


def single(bits):
    return struct.unpack("<f", struct.pack("<I", bits))[0]


GREATEST = 0x7F7FFFFF  # the bits of the greatest Float32
TOO_LARGE = Fraction(2) ** 128 - Fraction(2) ** 103  # halfway to the next step after it


def nearest_single(exact):
    """Returns the bits of the Float32 that is nearest to a positive number below TOO_LARGE. Of two
    equally near values it takes the even one."""
    low, high = 0, GREATEST
    while low < high:
        middle = (low + high + 1) // 2
        low, high = (middle, high) if Fraction(single(middle)) <= exact else (low, middle - 1)
    return min((b for b in (low, low + 1) if b <= GREATEST), key=lambda b: (abs(Fraction(single(b)) - exact), b & 1))


def nearest(name, text):
    """Returns the nearest value of a float type, or None if the number is too large for it."""
    exact = abs(Fraction(text))
    try:
        if name == "f32" and exact >= TOO_LARGE:
            return None
        near = single(nearest_single(exact)) if name == "f32" else float(exact)
    except OverflowError:
        return None
    return -near if text[0] == "-" else near


def value(name, text):
    """Returns the value of the text in this type, or None if it is an error."""
    if not NUMBER.fullmatch(text):
        return None
    if name in INTEGERS:
        low, high = INTEGERS[name]
        exact = Fraction(text)
        return int(exact) if exact.denominator == 1 and low <= exact <= high else None
    return nearest(name, text)
