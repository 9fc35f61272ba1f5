"""Builds the simulator with one known fault at a time, and checks that the household scenario fails.

usage: household_control.py --source DIR --build DIR --work DIR [NAME]...
"""
import argparse
import os
import sys

from faults import Bench, run

# For each fault, the replacements that put it back: (file, correct code, faulty code).
FAULTS = {
    "dead-voters-are-removed": [
        ("specs/mesh/voter_policy.dol", ".concat(failed).take(size)",
         ".concat(failed.take(0)).take(size)")],
    "a-wrong-clock-drains-until-restart": [
        ("specs/mesh/mesh.dol", "this.members.set_clock(now, this.clock, this.random)",
         "this.on_call(now, MeshCall::Drain { on: true })")],
    "the-wall-clock-dates-the-ledger": [
        ("specs/ledger/clock.dol", "min(this.estimated(now), this.latest.saturating_add(MAX_STEP_MS))",
         "this.wall.wall(now)"),
        ("specs/ledger/clock.dol",
         "this.limit.ms.saturating_add(age).saturating_add(age / DRIFT_DIVISOR)",
         "this.wall.wall(now).saturating_add(MAX_ENTRY_LEAD_MS + age * 0)")],
    "a-wallet-stays-frozen-until-the-gate-opens": [
        ("specs/node/maintenance.dol", "present(mesh, ledger.replica, [])",
         "present(mesh, ledger.replica, economy.gates.shut.keys())")],
}
SEEDS = [6, 2, 1, 3, 4, 5, 7, 8]
MAIN = """#include "enr/sim/household.h"
#include <stdlib.h>
int main(int argc, char **argv)
{
    puts(sim_run_household(strtoull(argv[1], NULL, 10), 2, NULL).violation);
    return 0;
}
"""


def write(path, text):
    with open(path, "w", encoding="utf-8") as file:
        file.write(text)


def first_violation(bench, replacements):
    """Returns the first check that fails with the fault, or None."""
    originals = {}
    for name, correct, faulty in replacements:
        path = os.path.join(bench.work, name)
        with open(path, encoding="utf-8") as file:
            text = file.read()
        if text.count(correct) != 1:
            sys.exit(f"{name} does not contain exactly once: {correct}")
        originals.setdefault(path, text)
        write(path, text.replace(correct, faulty))
    bench.compile_specs()
    bench.link("household")
    for path, text in originals.items():
        write(path, text)
    for seed in SEEDS:
        done = run(["./household", str(seed)], cwd=bench.work)
        if done.returncode != 0:
            sys.exit(f"the simulator crashed with seed {seed}: {done.stdout}")
        if done.stdout.strip():
            return f"seed {seed}, {done.stdout.strip()}"
    return None


def main():
    parser = argparse.ArgumentParser(description=__doc__.split("\n\n", maxsplit=1)[0])
    for name in ["source", "build", "work"]:
        parser.add_argument("--" + name, required=True)
    parser.add_argument("names", nargs="*", default=list(FAULTS))
    arguments = parser.parse_args()
    bench = Bench(arguments, 0, programs={})
    write(os.path.join(bench.work, "household.c"), MAIN)
    bench.programs["household"] = ["household.c"]
    bench.compile_c(["household.c"])
    for name in arguments.names:
        violation = first_violation(bench, FAULTS[name])
        print(f"# {violation}\nok {name}" if violation else f"not ok {name}", flush=True)


if __name__ == "__main__":
    main()
