"""Measures `dolc prove` and `quint run` on the protocols that have a .qnt file in this directory,
and `dolc prove` and Spin on two-phase commit. Only safety is checked.

usage: compare.py DOLC EXAMPLES QUINT

QUINT is empty if Quint is not installed. Its simulator runs with the TypeScript back end, which is
the only one in the npm package. QUINT_BACKEND=rust selects the faster back end that Quint
downloads from GitHub.

The states per second favour Quint: it counts a state on every visit and without its start-up time,
whereas dolc counts distinct states, and its time includes the symbolic proofs and compilation.
"""
import os
import re
import resource
import shutil
import statistics
import subprocess
import sys
import tempfile
import time
from pathlib import Path

from sizes import pick

MIN_STATES = 5000  # a smaller search is over before a rate means anything
SAMPLES = pick(100, 5)  # runs of the simulator for measuring its rate
MAX_STEPS = 30  # of one run; every bug needs fewer
TIMEOUT_SECONDS = pick(15, 5)
SEEDS = pick([1, 2, 3], [1])
PARTICIPANTS = pick([6, 7, 8], [3])
PROMELA = Path(__file__).resolve().parents[2] / "docs/promela/two_phase_commit.pml"


def limit_time():
    resource.setrlimit(resource.RLIMIT_CPU, (TIMEOUT_SECONDS, TIMEOUT_SECONDS))


def measure(*command, prepare=None):
    """Returns the processor time of a command in seconds, and its result."""
    def used():
        usage = resource.getrusage(resource.RUSAGE_CHILDREN)
        return usage.ru_utime + usage.ru_stime

    start = used()
    result = subprocess.run(list(map(str, command)), stdout=subprocess.PIPE,
                            stderr=subprocess.STDOUT, text=True, preexec_fn=prepare)
    return used() - start, result


def prove(dolc, path, exit_code):
    """Returns the median time of three runs, and the output."""
    runs = [measure(dolc, "prove", "--fresh", "--all", path) for _ in SEEDS]
    if runs[0][1].returncode != exit_code:
        sys.exit(f"explore: unexpected result for {path}:\n{runs[0][1].stdout}")
    return statistics.median(seconds for seconds, _ in runs), runs[0][1].stdout


def simulate(quint, model, main, samples, seed, prepare=None):
    return measure(quint, "run", model, "--main", main, "--invariant", "safe",
                   "--backend", os.environ.get("QUINT_BACKEND", "typescript"),
                   "--max-samples", samples, "--max-steps", MAX_STEPS, "--seed", seed,
                   prepare=prepare)


def quint_rate(quint, model):
    start_up, _ = simulate(quint, model, "correct", 1, 1)
    seconds, result = simulate(quint, model, "correct", SAMPLES, 1)
    length = re.search(r"average=([\d.]+)", result.stdout)
    if result.returncode or not length:
        sys.exit(f"explore: Quint failed on {model}:\n{result.stdout}")
    return SAMPLES * float(length[1]) / (seconds - start_up)


def quint_time_to_bug(quint, model, seed):
    """Returns infinity if Quint reaches the timeout."""
    seconds, result = simulate(quint, model, "buggy", 10**9, seed, limit_time)
    if result.returncode < 0:
        return float("inf")
    if "[violation]" not in result.stdout:
        sys.exit(f"explore: Quint failed on {model}:\n{result.stdout}")
    return seconds


def compare_rates(dolc, example, quint, model):
    seconds, output = prove(dolc, example, 0)
    states = int(re.search(r"all (\d+) reachable states", output)[1])
    if states < MIN_STATES:
        return
    line = f"explore: {model.stem:20} {states / seconds:9.0f} states/s"
    if quint:
        rate = quint_rate(quint, model)
        line += f", Quint {rate:.0f}: {states / seconds / rate:.1f} times its speed"
    print(line, flush=True)


def compare_times_to_bug(dolc, example, quint, model):
    ours, _ = prove(dolc, example, 3)
    line = f"explore: {model.stem:20} {ours:9.3f} s to the bug"
    if quint:
        theirs = statistics.median(quint_time_to_bug(quint, model, seed) for seed in SEEDS)
        over = "over " if theirs > TIMEOUT_SECONDS else ""
        theirs = min(theirs, TIMEOUT_SECONDS)
        line += f", Quint {over}{theirs:.1f} s: {over}{theirs / ours:.1f} times its speed"
    print(line, flush=True)


def safety_only(example, work, participants=None):
    """Returns a copy of the example without its temporal law."""
    text = re.sub(r"law \w+\(.*\) \{\n.*eventually.*\n *\}", "", example.read_text())
    if participants:
        text = text.replace("A, B, C, D, E", ", ".join("ABCDEFGH"[:participants]))
    Path(work, example.name).write_text(text)
    return Path(work, example.name)


def elapsed(*command, **options):
    """Returns the wall time of a command in seconds, and its output."""
    start = time.monotonic()
    result = subprocess.run(list(map(str, command)), capture_output=True, text=True, **options)
    return time.monotonic() - start, result.stdout + result.stderr


def run_spin(work, definitions):
    """Returns the time from the model to the verdict, as for dolc, and the verifier's report."""
    shutil.copy(PROMELA, work)
    return elapsed("sh", "-c", f"spin -DNOCLAIM {definitions} -a {PROMELA.name} && cc -O2 -w "
                   "-DSAFETY -DNOCLAIM -DNOFAIR -DBFS -o pan pan.c && ./pan", cwd=work)


def compare_with_spin(dolc, examples, work):
    for n in PARTICIPANTS:
        model = safety_only(Path(examples, "two_phase_commit.dol"), work, n)
        alone, _ = elapsed(dolc, "prove", "--fresh", "--jobs", 1, model)
        ours, output = elapsed(dolc, "prove", "--fresh", "--all", model)
        states = int(re.search(r"all (\d+) reachable states", output)[1])
        line = (f"explore: {n} participants, {states:7} states {states / ours:9.0f} states/s of wall "
                f"time, {alone / ours:.1f} times the speed of one core")
        if shutil.which("spin"):
            theirs, report = run_spin(work, f"-DN={n}")
            if f" {states} states, stored" not in report:
                sys.exit(f"explore: Spin has other states:\n{report}")
            line += f", Spin {states / theirs:.0f}: {theirs / ours:.2f} times its speed"
        print(line, flush=True)
    if not shutil.which("spin"):
        return print("explore: Spin: skipped, it is not installed")
    ours, _ = elapsed(dolc, "prove", "--fresh",
                      safety_only(Path(examples, "bugs/two_phase_commit.dol"), work))
    theirs, report = run_spin(work, "-DBUG")
    if "assertion violated" not in report:
        sys.exit(f"explore: Spin has not found the bug:\n{report}")
    print(f"explore: two_phase_commit     {ours:9.3f} s to the bug, Spin {theirs:.1f} s: "
          f"{theirs / ours:.1f} times its speed")


def main(dolc, examples, quint):
    with tempfile.TemporaryDirectory() as work:
        for model in sorted(Path(__file__).parent.glob("*.qnt"))[pick(0, -1):]:
            name = model.stem + ".dol"
            compare_rates(dolc, safety_only(Path(examples, name), work), quint, model)
            compare_times_to_bug(dolc, safety_only(Path(examples, "bugs", name), work), quint, model)
        compare_with_spin(dolc, examples, work)


main(*sys.argv[1:])
