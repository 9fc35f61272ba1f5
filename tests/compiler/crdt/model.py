"""An operation-based model of the gene Note in replicas.dol, and random histories for it.

A replica is only the set of operations that it has received. Its value is computed from that set,
following the specifications in Shapiro et al., "A comprehensive study of convergent and commutative
replicated data types", 2011: unique tags with tombstones, and no version vectors.

    model.py calls COUNT     prints a line `// CALL` for each of COUNT histories
    model.py check COUNT     compares the output of run/calls.sh with the model
"""

import json
import random
import sys
from dataclasses import dataclass

REPLICAS = 4
STEPS = 150
WORDS = ["a", "b", "c", "d"]


@dataclass(frozen=True, eq=False)
class Operation:
    field: str
    author: int
    value: object = None
    time: tuple = ()
    overrides: frozenset = frozenset()  # the operations whose effect this one cancels


class Replica:
    def __init__(self, index):
        self.index = index
        self.received = set()

    def of(self, field):
        return [op for op in self.received if op.field == field]

    def live(self, field):
        cancelled = {old for op in self.of(field) for old in op.overrides}
        return [op for op in self.of(field) if op not in cancelled and op.value is not None]

    def write(self, field, value, ms):
        """A write is later than all that its author has received, whatever the clock says."""
        later = [(op.time[0], op.time[1] + 1) for op in self.of(field)]
        known = {old for op in self.of(field) for old in op.overrides | {op}}
        return Operation(field, self.index, value, max([(ms, 0)] + later), frozenset(known))

    def change_tag(self, tag, is_added):
        observed = frozenset(op for op in self.live("tags") if op.value == tag)
        return Operation("tags", self.index, tag if is_added else None, overrides=observed)

    def count(self, field, amount):
        """A counter's message is the author's total, so it implies the author's earlier ones."""
        own = [op for op in self.of(field) if op.author == self.index]
        return own + [Operation(field, self.index, amount)]

    def update(self, kind, argument):
        """Returns the operations of an update's message."""
        if kind == "Create":
            word, ms = argument
            registers = [self.write(field, word, ms) for field in ("title", "status")]
            others = [Operation("id", self.index, word), self.change_tag(word, True)]
            return registers + others + self.count("Increment", 5)
        if kind in ("Title", "Status"):
            return [self.write(kind.lower(), *argument)]
        if kind in ("Add", "Remove"):
            return [self.change_tag(argument, kind == "Add")]
        return self.count(kind, argument)

    def view(self):
        def last(field):
            writes = sorted((op.time, op.author, op.value) for op in self.of(field))
            return writes[-1][2] if writes else None

        def total(field):
            return sum(op.value for op in self.of(field))

        identity = min((op.value for op in self.of("id")), default=None)
        return {
            "id": identity,
            "title": last("title"),
            "tags": sorted({op.value for op in self.live("tags")}),
            "likes": total("Increment") - total("Decrement"),
            "statuses": sorted(op.value for op in self.live("status")),
            "status": last("status"),
            "is_complete": identity is not None,
            "stored": len(self.live("tags")),
        }


def random_update(rng):
    kind = rng.choice(["Title", "Status", "Add", "Add", "Remove", "Increment", "Decrement"])
    if kind in ("Title", "Status"):
        return kind, [rng.choice(WORDS), rng.randrange(6)]
    return kind, rng.choice(WORDS) if kind in ("Add", "Remove") else rng.randrange(1, 100)


def random_steps(seed):
    """Odd seeds end by delivering every delta; even seeds lose deltas and exchange states."""
    rng = random.Random(seed)
    steps = [(i, "Create", [rng.choice(WORDS), rng.randrange(6)]) for i in range(2)]
    updates = len(steps)
    for _ in range(STEPS):
        index, chance = rng.randrange(REPLICAS), rng.random()
        if chance < 0.4:
            steps.append((index, *random_update(rng)))
            updates += 1
        elif chance < 0.95:
            steps.append((index, "Deliver", rng.randrange(max(0, updates - 12), updates)))
        else:
            steps.append((index, "Sync", rng.randrange(REPLICAS)))
    if seed % 2:
        rest = [(i, "Deliver", n) for i in range(REPLICAS) for n in range(updates)]
        return steps + rng.sample(rest, len(rest))
    others = range(1, REPLICAS)
    return steps + [(0, "Sync", i) for i in others] + [(i, "Sync", 0) for i in others]


def expected_views(steps):
    replicas = [Replica(i) for i in range(REPLICAS)]
    messages = []
    for index, kind, argument in steps:
        replica = replicas[index]
        if kind == "Sync":
            replica.received |= replicas[argument].received
        elif kind == "Deliver":
            replica.received.update(messages[argument])
        else:
            messages.append(replica.update(kind, argument))
            replica.received.update(messages[-1])
        yield replica.view()


def check(seed, line):
    steps = random_steps(seed)
    views, has_converged = json.loads(line.split(" => ", 1)[1])
    for number, (actual, expected) in enumerate(zip(views, expected_views(steps), strict=True)):
        if actual != expected:
            sys.exit(f"history {seed}, step {number}: {steps[number]}\n{actual}\nmodel: {expected}")
    if not has_converged:
        sys.exit(f"history {seed}: the replicas end in different states")


def main():
    command, count = sys.argv[1], int(sys.argv[2])
    if command == "calls":
        for seed in range(count):
            steps = [[index, {kind: argument}] for index, kind, argument in random_steps(seed)]
            print("// CALL run", json.dumps([REPLICAS, steps]))
        return
    lines = sys.stdin.readlines()
    for seed in range(count):
        check(seed, lines[seed])
    if lines[count:]:
        sys.exit("a target differs from the evaluator:\n" + "".join(lines[count:])[:2000])


main()
