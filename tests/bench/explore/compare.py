"""Measures `dolc prove` and `quint run` on the protocols that have a .qnt file in this directory.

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
import statistics
import subprocess
import sys
from pathlib import Path

MIN_STATES = 5000  # a smaller search is over before a rate means anything
SAMPLES = 100  # runs of the simulator for measuring its rate
MAX_STEPS = 30  # of one run; every bug needs fewer
TIMEOUT_SECONDS = 15
SEEDS = 1, 2, 3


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


def main(dolc, examples, quint):
    for model in sorted(Path(__file__).parent.glob("*.qnt")):
        name = model.stem + ".dol"
        compare_rates(dolc, Path(examples, name), quint, model)
        compare_times_to_bug(dolc, Path(examples, "bugs", name), quint, model)


main(*sys.argv[1:])
