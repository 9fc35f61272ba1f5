# RUN
# CHECKS: 3
# SLOW
# TIMEOUT: 60 minutes
# NEEDS: enr:consensus make
"""Plants the faults of faults.txt one at a time. The test or scenario that a fault names must fail.

A fault takes up to half a minute, so only a sample is planted, unless $FAULTS is `all` or a list of
names. If a fault is not noticed, the other judges are tried, so that faults.txt can be corrected.
"""
import os
import pathlib
import re
import subprocess

from variant import Variants, fits

TESTS = ["single", "network", "partition", "regions"]
JUDGES = TESTS + [f"chaos {n}" for n in range(1, 9)]
STRIDE = 10  # of the sample
LIMIT_S = 300  # a fault may cause a livelock


class Fault:
    """One block of faults.txt: a name with its judge, a file, and lines to replace."""

    def __init__(self, text):
        head, file, *lines = text.splitlines()
        self.name, self.judge = (part.strip() for part in head.split("|"))
        self.edit = (file, "".join(line[1:] + "\n" for line in lines if line[0] in " -"),
                     "".join(line[1:] + "\n" for line in lines if line[0] in " +"))


def fails(variants, judge):
    if judge in TESTS:
        command = [variants.link(f"tests/runtime/enr/sim/{judge}")]
    else:
        command = [variants.link("enr"), *judge.split(), "--seeds", "1"]
    try:
        return subprocess.run(command, capture_output=True, timeout=LIMIT_S,
                              env={**os.environ, "SEEDS": "1", "CMOCKA_TEST_ABORT": "1"}).returncode
    except subprocess.TimeoutExpired:
        return True


def problem_with(variants, fault):
    variants.plant([fault.edit])
    if fails(variants, fault.judge):
        return None
    other = next((one for one in JUDGES if one != fault.judge and fails(variants, one)), "nothing")
    return f"{other} notices it instead"


def main():
    blocks = re.split(r"^== ", pathlib.Path(__file__).with_suffix(".txt").read_text(), flags=re.M)
    faults = [Fault(block.strip("\n")) for block in blocks[1:]]
    unfit = [fault.name for fault in faults if not fits(fault.edit)]
    print("not ok" if unfit else "ok", "the lines of each fault are in its file once", *unfit)
    names = os.environ.get("FAULTS", "").split()
    if names != ["all"]:
        faults = [fault for fault in faults if fault.name in names] if names else faults[::STRIDE]
    variants = Variants(os.environ["scratch"])
    wrong = [judge for judge in sorted({fault.judge for fault in faults}) if fails(variants, judge)]
    print("not ok" if wrong else "ok", "the judges pass without a fault", *wrong)
    missed = [f"\n# {fault.name}: {problem}" for fault in faults
              if (problem := problem_with(variants, fault))]
    print("not ok" if missed or not faults else "ok", f"{len(faults)} faults are noticed", *missed)


main()
