"""Variants of the same modules: renamed, in another order, formatted, or with the line ends of
Windows."""

import random
import re

from .executors import Batch, Broken, Rejected, command, without_hash

# Generated names consist of a letter and a number. Renaming replaces only the letter, so that texts
# keep their lengths and source positions stay the same. G and g get the same letter, because a
# program may change the case of a text with the name of a field.
LETTERS = dict(zip("vfGgEcKST", "whJjFdLRU"))
BACK = {new: old for old, new in LETTERS.items()}


def renamed(text, letters):
    """Renames every generated name, even if names follow each other without a space. Hashes,
    escapes and hexadecimal numbers stay as they are."""
    return re.sub(r"(#[0-9a-f]{16}|\\u\{[0-9A-F]+\}|\b0x[0-9a-fA-F_]+)|([A-Za-z])(\d+)",
                  lambda m: m[1] or letters.get(m[2], m[2]) + m[3], text)


def reordered(text):
    """Shuffles the declarations. Each begins with a letter in the first column."""
    parts = re.split(r"\n(?=(?:gene|fun|const|system|trait) )", text.rstrip("\n"))
    rest = parts[1:]
    random.Random(text).shuffle(rest)
    return "\n".join([parts[0], *rest]) + "\n"


class Variant:
    """Compares a module with a variant of itself. It has the interface of the executors in
    executors.py."""

    reads_hir = False

    def __init__(self, name, write, ask=str, back=str, normal=str, after=None):
        self.name = name
        self.write = write    # source text -> source text
        self.ask = ask        # call -> call
        self.back = back      # answer -> answer
        self.normal = normal  # the part of an answer that is compared
        self.after = after    # batch -> None, called after the files are written

    def missing(self, build):
        return None

    def run(self, batch):
        other = Batch(batch.build, batch.folder / self.name)
        other.write({f.stem: self.write(f.read_text()) for f in batch.sources.glob("*.dol")})
        if self.after:
            self.after(other)
        calls = (batch.folder / "calls").read_text().splitlines()
        try:
            lines, _ = other.reference([self.ask(c) for c in calls])
        except Rejected as e:
            raise Broken("\n".join(f"{name}.dol:{why}" for name, why in e.modules.items())) from e
        return [self.back(line) for line in lines["evaluated"]]


def without_places(line):
    """Removes source positions, and the blanks in quoted conditions."""
    line = re.sub(r'"at":"[^"]*"', '"at":""', line)
    return re.sub(r"\s+", "", line)


def format_all(batch):
    code, _, err = command([batch.dolc, "fmt", batch.sources])
    if code != 0:
        raise Broken(f"dolc fmt: exit {code}\n{err.decode(errors='replace')[:2000]}")


# Renamed modules are compared without hashes, because a state may contain texts with names in them.
VARIANTS = [
    Variant("renamed", lambda s: renamed(s, LETTERS), lambda c: renamed(c, LETTERS),
            lambda a: renamed(a, BACK), normal=without_hash),
    Variant("reordered", reordered, normal=without_places),
    Variant("formatted", str, normal=without_places, after=format_all),
    Variant("crlf", lambda s: s.replace("\n", "\r\n")),
]
