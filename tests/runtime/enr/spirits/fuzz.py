# RUN
# CHECKS: 1
# SLOW
# NEEDS: enr:spirits wat2wasm wasm-opt
"""Runs random and mutated modules, for $FUZZ_SECONDS (60) with $SEED (0).

A finding is a worker that dies, panics or hangs, or fuel that depends on the slices.
"""
import collections
import os
import pathlib
import random
import re
import signal
import struct
import subprocess
import sys
import time

from lab import report
from spirits.worker import (ALLOCATOR, DONE, HOST_CALLS, LOADED, MEMORY, Worker, call, compile_dol,
                            entry, imports, wasm)

SCRATCH = pathlib.Path(os.environ["scratch"])
EDGES = [0, 1, 8, 1024, 65_524, 65_528, 65_535, 65_536, 2**31 - 1, -1, -8]


def binaryen(content, *options):
    (SCRATCH / "in").write_bytes(content)
    subprocess.run(["wasm-opt", "-q", SCRATCH / "in", "--enable-bulk-memory", "--enable-sign-ext", *options,
                    "-o", SCRATCH / "out"], check=True)
    return (SCRATCH / "out").read_bytes()


def generated():
    """Returns a valid module from Binaryen's generator, without its imports."""
    text = binaryen(random.randbytes(random.randrange(500, 8000)), "-ttf", "-S").decode()
    text = re.sub(r'\(import "[^"]*" "[^"]*" (\(func .*\))\)', r"\1", text)
    calls = "".join(f"(call $hangLimitInitializer) (call {name})" for name in re.findall(r"^ \(func (\S+_invoker)", text, re.M))
    return binaryen((text.strip()[:-1] + entry(calls + "(i64.const 0)") + ")").encode()), "run"


def host_caller():
    names = [name for name, _, _ in random.sample(HOST_CALLS, 2)]
    calls = "".join(call(name, random.choices(EDGES, [20, 20, 20, 20] + [1] * 7, k=9)) for name in names)
    return wasm(imports(*names), MEMORY, ALLOCATOR.replace("1024", str(random.choice(EDGES))), entry(calls + "(i64.const 0)")), "run"


def mutated(module):
    data = bytearray(module)
    for _ in range(random.choice([1, 1, 1, 2, 5])):
        at = random.randrange(8, len(data))
        data[at] = random.choice([random.randrange(256), data[at] ^ 1 << random.randrange(8), random.choice(data)])
    return bytes(data)


def try_module(module, name):
    signal.alarm(60)
    with Worker(module, name) as worker:
        whole, sliced = (worker.run("7", 11 * 10**6, size) for size in (10**8, random.choice([997, 30_011])))
        assert whole == sliced and "internal error in the engine" not in whole.text, (whole, sliced)
        return "refused" if worker.loaded.kind != LOADED else "succeeded" if whole.kind == DONE else "trapped"


def main():
    end = time.monotonic() + int(os.environ.get("FUZZ_SECONDS", 60))
    counts = collections.Counter()
    random.seed(os.environ.get("SEED", "0"))
    buyer = compile_dol("runtime/enr/spirits/buyer.dol", SCRATCH, "-Oz"), "handle"
    while time.monotonic() < end:
        original, name = random.choice([generated, host_caller, lambda: buyer])()
        for module in [original] + [mutated(original) for _ in range(30)]:
            try:
                counts[try_module(module, name)] += 1
            except (AssertionError, OSError, struct.error) as error:
                path = pathlib.Path(os.environ["builddir"], "finding.wasm")
                path.write_bytes(module)
                report("no finding", False, f"{path} after {dict(counts)}: {error!r}")
                sys.exit(1)
    report(f"no finding in {dict(counts)}")


main()
