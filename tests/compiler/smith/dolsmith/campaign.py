"""Runs batches of modules in all executors and collects the results."""

import hashlib
import random
import re
import time
from collections import Counter
from concurrent.futures import ThreadPoolExecutor

from . import inputs, systematic
from .executors import (IN_PROCESS, WORLD, Batch, Broken, InProcess, Rejected, demand,
                        without_hash)
from .generator import Generator
from .states import StateGenerator

MOST_NAMES = 30  # how many unreached kinds of HIR are named
INTERNAL = " E0890 "  # the diagnostic for an internal error of lowering


class Mismatch:
    """A call that an executor answers differently from the evaluator. `call` is None if it concerns
    the whole module."""

    def __init__(self, module, executor, call, wanted, got):
        self.module = module      # name of the module
        self.executor = executor  # name of the executor
        self.call = call
        self.wanted = wanted
        self.got = got

    def __str__(self):
        lines = [f"mismatch: {self.executor}, module {self.module}"]
        if self.call:
            lines += [f"  call   {self.call}", f"  wanted {self.wanted[:500]}"]
        return "\n".join([*lines, f"  got    {self.got[:1500]}"])


class Totals:
    def __init__(self):
        self.start = time.monotonic()
        self.programs = self.calls = self.traps = self.violations = self.skipped = 0
        self.rejected = {}
        self.mismatches = []
        self.coverage = Counter()
        self.seconds = Counter()  # for each executor
        self.answers = {}         # for each module, the checksum of the evaluator's answers

    def add_coverage(self, text):
        for line in text.splitlines():
            name, _, n = line.rpartition(" ")
            self.coverage[name] += int(n)

    def reached(self, what):
        """Returns the number of rows reached, the number of all rows, and the names of those not
        reached. `what` is "node", "pair", "prim" or "type"."""
        rows = {k: n for k, n in self.coverage.items() if k.startswith(what + " ")}
        return sum(n > 0 for n in rows.values()), len(rows), [k for k, n in rows.items() if not n]

    def summary(self, executors):
        took = time.monotonic() - self.start
        runs = max(self.calls, 1)
        rows = [
            f"{self.programs} programs, {self.calls} runs in {len(executors)} executors and the "
            f"evaluator; {took:.0f} s, {self.programs / took:.1f} programs per second",
            f"mismatches: {len(self.mismatches)}",
            f"runs that trap: {100 * self.traps / runs:.1f} %; violations: "
            f"{100 * self.violations / runs:.1f} %; past a limit of the evaluator, not compared: "
            f"{100 * self.skipped / runs:.1f} %",
            f"programs that the checker refused: {len(self.rejected)}",
        ]
        for what, title in (("node", "kinds of HIR"), ("pair", "pairs of parent and child"),
                            ("prim", "primitives"), ("type", "kinds of types")):
            reached, total, missing = self.reached(what)
            names = [name[len(what) + 1:].replace(" ", ">") for name in missing]
            more = f" and {len(names) - MOST_NAMES} more" if len(names) > MOST_NAMES else ""
            rows.append(f"{title}: {reached} of {total}"
                        + (f"; not {', '.join(names[:MOST_NAMES])}{more}" if missing else ""))
        rows.append("seconds: " + ", ".join(f"{name} {s:.0f}" for name, s in self.seconds.items()))
        return "\n".join(rows)


def module(seed, index, states=False):
    """Returns the module number `index` of a seed, with its calls. Every fourth module is about the
    state of systems; with `states`, all are."""
    make = StateGenerator if states or index % 4 == 3 else Generator
    return make(random.Random(f"{seed}/{index}")).make(f"m{index}")


def modules_of(seed, first, count, states=False):
    return [module(seed, i, states) for i in range(first, first + count)]


def crashing(batch, modules, calls_of):
    """Returns the modules that make the reference program fail when they run alone."""
    found = []
    for m in modules:
        alone = Batch(batch.build, batch.folder / "alone")
        alone.write({m.name: m.text()})
        try:
            alone.reference(calls_of(m))
        except Broken as e:
            found.append(Mismatch(m.name, "evaluate", None, "", str(e)))
        except Rejected:
            pass
    return found


def reference(batch, modules, calls_of, totals):
    """Runs the evaluator. Drops the modules that the checker refuses, and repeats until the rest
    runs."""
    while True:
        calls = [line for m in modules for line in calls_of(m)]
        try:
            lines, coverage = batch.reference(calls)
            return modules, calls, lines, coverage
        except Rejected as e:
            if not e.modules.keys() & {m.name for m in modules}:
                raise Broken(f"evaluate refuses: {e}") from e
            for name, why in e.modules.items():
                if INTERNAL in why:
                    totals.mismatches.append(Mismatch(name, "evaluate", None, "", why))
                else:
                    totals.rejected[name] = why
            for name in e.modules:
                (batch.sources / f"{name}.dol").unlink(missing_ok=True)
            modules = [m for m in modules if m.name not in e.modules]
        except Broken:
            found = crashing(batch, modules, calls_of)
            if not found:
                raise
            totals.mismatches += found
            for m in found:
                (batch.sources / f"{m.module}.dol").unlink()
            modules = [m for m in modules if m.name not in {x.module for x in found}]


def compare(calls, wanted, executor, got):
    """Returns the mismatches of one executor, but only the first of each module."""
    found = {}
    for i, (call, want) in enumerate(zip(calls, wanted)):
        module = call.partition(".")[0]
        answer = got[i] if i < len(got) else "nothing"
        if answer.startswith('{"trap":{"kind":"input"'):
            answer = "refused" + answer[answer.rindex("}") + 1:]
        if " #" not in want:
            answer = without_hash(answer)
        if executor.normal(answer) != executor.normal(want) and module not in found:
            found[module] = Mismatch(module, executor.name, call, want, answer)
        if i >= len(got):
            break
    return list(found.values())


def invalid_states(calls, lines):
    """Returns the first call of each module after which the evaluator's state breaks a
    constraint."""
    found = {}
    for i in map(int, lines["invalid"]):
        module, answer = calls[i].partition(".")[0], lines["evaluated"][i]
        if " #" in answer:  # the system belongs to this module, not to an earlier one
            found.setdefault(module, Mismatch(module, "evaluator", calls[i], "a valid state",
                                              answer))
    return list(found.values())


def past_limits(calls, lines):
    """Returns the calls that exceeded a limit in one of the runs, and all later calls of the same
    module, because the state is different from then on."""
    modules, found = set(), set()
    for i, call in enumerate(calls):
        module = call.partition(".")[0]
        if any(lines[name][i].startswith("limit") for name in ("evaluated", *IN_PROCESS)):
            modules.add(module)
        if module in modules:
            found.add(i)
    return found


def blamed(text):
    """Returns the names of the modules that a compiler's messages mention."""
    return sorted(set(re.findall(r"\b(m\d+|pairs)(?:\.[chd]|_)", text)))


def attempt(executor, batch, calls, wanted):
    """Runs one executor. Returns the mismatches and the time in seconds."""
    started = time.monotonic()
    try:
        found = compare(calls, wanted, executor, executor.run(batch))
    except Broken as e:
        text = str(e)
        found = [Mismatch(name, executor.name, None, "", text) for name in blamed(text) or ["?"]]
    return found, time.monotonic() - started


def attempts(executors, batch, calls, wanted, totals, jobs):
    """Runs all executors, `jobs` of them at a time."""
    with ThreadPoolExecutor(jobs) as pool:
        done = list(pool.map(lambda e: attempt(e, batch, calls, wanted), executors))
    for executor, (_, seconds) in zip(executors, done):
        totals.seconds[executor.name] += seconds
    return [m for found, _ in done for m in found]


def sums(calls, answers):
    """Returns a short checksum of each module's answers, which shows whether they ever change. The
    module of pairs is left out, because its source positions depend on the text of the prelude."""
    by_module = {}
    for call, answer in zip(calls, answers):
        if call.startswith("pairs."):
            continue
        by_module.setdefault(call.partition(".")[0], hashlib.sha256()).update(
            f"{call} {answer}\n".encode())
    return {name: h.hexdigest()[:16] for name, h in by_module.items()}


def run_batch(build, folder, modules, calls_of, executors, totals, suffix=".dol", jobs=1):
    """Runs the modules in all executors. Adds the mismatches to the totals and returns them."""
    batch = Batch(build, folder)
    batch.write({m.name: m.text() for m in modules}, suffix)
    started, before = time.monotonic(), len(totals.mismatches)
    modules, calls, lines, coverage = reference(batch, modules, calls_of, totals)
    totals.seconds["evaluator"] += time.monotonic() - started
    crashes = list(totals.mismatches[before:])
    limited = past_limits(calls, lines)
    kept = [i for i in range(len(calls)) if i not in limited]
    wanted = [lines["evaluated"][i] for i in kept]
    totals.programs += len(modules)
    totals.calls += len(calls)
    totals.skipped += len(limited)
    totals.traps += sum('{"trap"' in row for row in wanted)
    totals.violations += sum(row.startswith('{"violations"') for row in wanted)
    totals.add_coverage(coverage)
    totals.answers.update(sums(calls, lines["evaluated"]))
    found = invalid_states(calls, lines)
    calls = [calls[i] for i in kept]
    (batch.folder / "calls").write_text("".join(line + "\n" for line in calls))
    inside = [e for e in executors if isinstance(e, InProcess)]
    found += attempts([e for e in executors if e not in inside], batch, calls, wanted, totals, jobs)
    for executor in inside:
        rows = executor.run(batch)
        found += compare(calls, wanted, executor, [rows[i] for i in kept])
    totals.mismatches += found
    return crashes + found


class Pairs:
    """The program of systematic.py, in the form that run_batch expects."""

    name = "pairs"

    def __init__(self, batch):
        _, coverage = batch.reference([])
        pairs = [line.split()[1:3] for line in coverage.splitlines() if line.startswith("pair ")]
        world = demand("dolc dump", [batch.dolc, "dump", "--stage", "hir", "--after", "lower",
                                     WORLD])
        self.program, self.calls = systematic.program(world.decode(), pairs)

    def text(self):
        return self.program


def run_pairs(build, folder, executors, totals, jobs=1):
    """Tests all pairs of kinds that the verifier allows, in the executors that read HIR."""
    pairs = Pairs(Batch(build, folder))
    return run_batch(build, folder, [pairs], lambda m: m.calls,
                     [e for e in executors if e.reads_hir], totals, ".hir", jobs)


def calls_by(seed, inputs_each):
    return lambda m: inputs.calls(seed, m, inputs_each)
