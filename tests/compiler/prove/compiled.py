# RUN
# CHECKS: 33
# LONG
# NEEDS: cc
"""Each counterexample of the prover traps at the same place in the evaluator and in compiled C."""
import json
import os
import pathlib
import re
import shutil

from lab import report, run

HERE = pathlib.Path(__file__).resolve().parent
SOURCES = [HERE / "linear.dol", *sorted(golden.with_suffix(".dol") for golden in HERE.rglob("*.[oe][ur][tr]")
                                        if "refuted" in golden.read_text())]


def dolc(*arguments):
    return run("dolc", *arguments, "-W", "no-all", "-I", HERE.parents[2] / "specs")


def traps_in_evaluator(name):
    """Returns the line of the trap for each test that fails."""
    found = json.loads(dolc("test", "--written", name, "--format", "json", "--max-errors", 10000).stdout)
    return [(re.match(r'test "(.*)" fails', one["message"])[1], (one["peers"] or [one])[0]["start"]["line"])
            for one in found["diagnostics"]]


def run_in_c(name):
    shutil.rmtree("c", ignore_errors=True)
    return dolc("test", name, "--emit", "cmocka", "-o", "c").output + run(
        "sh", "-c", "${CC:-cc} -w -ffp-contract=off -Ic $(find c -name '*.c') $DOLC_LIBDOL -lcmocka && ./a.out 2>&1").output


os.chdir(os.environ["scratch"])
for source in dict.fromkeys(SOURCES):
    shutil.copyfile(source, source.name)
    if not dolc("prove", "--save", "--solver", "", source.name).says("tests were appended"):
        continue
    output = run_in_c(source.name)
    need_host = re.findall(r"^\[  SKIPPED \] \S+: (.*)", output, re.M)
    wanted = [trap for trap in traps_in_evaluator(source.name) if trap[0] not in need_host]
    found = [(title, int(line)) for title, line in re.findall(r'^\[ RUN +\] \S+: (.*)\n.*?"at":"[^:]*:(\d+)', output, re.M)]
    report(f"{len(found)} counterexamples of {source.name}", found == wanted and (found or need_host),
           f"{set(wanted) ^ set(found)}\n{output[-1000:]}")
