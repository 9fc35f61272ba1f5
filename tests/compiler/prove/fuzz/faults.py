#!/usr/bin/env python3
"""Plants the faults of faults.txt in the prover, one at a time. The fuzzer must detect each.

Only the changed file is compiled, and it is linked ahead of the compiler's library. A finding
counts only if the same program has no finding without the fault.
"""
import argparse
import os
import re
import subprocess
import sys

from templates import read_beside

MAX_PROGRAMS = 20000  # for each fault; only those that match its pattern are proved


class Fault:
    def __init__(self, text):
        head, self.file, *lines = text.strip().splitlines()
        self.name, self.mode, self.pattern = head.split(" | ")
        self.old = "\n".join(line[1:] for line in lines if line[0] == "-")
        self.new = "\n".join(line[1:] for line in lines if line[0] == "+")

    def apply(self, source):
        """Returns the changed file, or None if the fault does not fit it."""
        with open(os.path.join(source, self.file), encoding="utf-8") as file:
            text = file.read()
        return text.replace(self.old, self.new) if text.count(self.old) == 1 else None


def build(options, text):
    """Returns the path of a dolc in which `text` replaces one source file."""
    with open(f"{options.build}/Makefile", encoding="utf-8") as file:
        variables = dict(re.findall(r"^(\w+) = (.*)", file.read(), re.M))
    flags = " ".join(variables[name] for name in ("CC", "CFLAGS", "DOLC_LDFLAGS")).split()
    includes = [f"{options.source}/{name}" for name in ("compiler", "include", "runtime")]
    includes += [options.build, f"{options.build}/compiler"]
    program = f"{options.work}/faulty-dolc"
    subprocess.run([*flags, "-w", "-std=c11", "-D_XOPEN_SOURCE=700", "-o", program,
                    *("-I" + path for path in includes), "-x", "c", "-", "-x", "none",
                    f"{options.build}/compiler/driver/main.o",
                    f"{options.build}/.libs/libdolc-core.a", *variables["LIBS"].split()],
                   input=text, text=True, check=True)
    return program


def first_finding(options, dolc, fault, seed, count):
    """Returns the seed and the description of the fuzzer's first finding, or None."""
    done = subprocess.run(
        [sys.executable, os.path.join(os.path.dirname(__file__), "fuzz.py"), "--dolc", dolc,
         "--work", f"{options.work}/{fault.name}", "--mode", fault.mode, "--first", "--matching",
         fault.pattern, "--seed", str(seed), "--count", str(count)],
        env={**os.environ, "DOLC_STDLIB": os.path.abspath(f"{options.source}/stdlib")},
        stdout=subprocess.PIPE, text=True, check=False)
    found = re.search(r"finding_p(\d+)\.dol \S+ (.*)", done.stdout)
    if not re.search(r"^\d+ programs", done.stdout, re.M):
        raise RuntimeError("the fuzzer has failed")
    return found and (int(found[1]), found[2])


def check(options, fault):
    """Returns whether the fault passes, and a remark."""
    text = fault.apply(options.source)
    if not text or options.fit:
        return bool(text), "fits" if text else f"does not fit {fault.file}"
    found = first_finding(options, build(options, text), fault, 0, MAX_PROGRAMS)
    if not found:
        return False, "is not detected"
    if first_finding(options, f"{options.build}/dolc", fault, found[0], 1):
        return False, f"is hidden by a real finding in program {found[0]}"
    return True, f"is detected by program {found[0]}: {found[1][:70]}"


def main():
    parser = argparse.ArgumentParser(description=__doc__)
    for name in ("source", "build", "work"):
        parser.add_argument("--" + name, required=True, metavar="DIR")
    parser.add_argument("--fit", action="store_true", help="only check that each fault applies")
    parser.add_argument("names", nargs="*", help="the faults to plant; the default is all")
    options = parser.parse_args()
    os.makedirs(options.work, exist_ok=True)
    failures = 0
    for fault in map(Fault, read_beside("faults.txt").split("\n== ")[1:]):
        if not options.names or fault.name in options.names:
            passes, remark = check(options, fault)
            print("ok" if passes else "not ok", "the fault", fault.name, remark, flush=True)
            failures += not passes
    return 1 if failures else 0


if __name__ == "__main__":
    sys.exit(main())
