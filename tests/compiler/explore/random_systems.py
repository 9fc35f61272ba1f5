"""Compares the model checker with a brute-force search, on random systems.

usage: random_systems.py EXPLORE DIRECTORY [FIRST_SEED COUNT]

Each fragment of a system is written twice, in DOL and in Python. The Python search derives no
bounds from preconditions: it tries every argument in ARGUMENTS. If the model checker claims to be
exhaustive, both must agree on the states, transitions, depth and length of the shortest failures.
"""
import itertools
import random
import re
import subprocess
import sys
from pathlib import Path

MAX = 2**64 - 1
# All constants and stored values are less than 5, so these arguments show every behaviour.
ARGUMENTS = [0, 1, 2, 3, 4, 5, 6, MAX]
SYSTEMS_PER_FILE = 20

# (DOL, Python). `p` and `q` are parameters, and `k` is a constant.
BOUNDS = [
    ("{p} < {k}", "{p} < {k}"),
    ("{k} >= {p}", "{k} >= {p}"),
    ("not ({p} > {k})", "not {p} > {k}"),
    ("({p} == {k} or {p} == 4)", "{p} in ({k}, 4)"),
    ("{p} in [{k}, 4]", "{p} in ({k}, 4)"),
    ("{p} in 1..={k}", "1 <= {p} <= {k}"),
    ("is_small({p})", "{p} < 3"),
    ("{p} < this.n", "{p} < n"),
    ("this.n >= {p}", "n >= {p}"),
    ("{p} == this.n", "{p} == n"),
    ("{p} < this.items.len()", "{p} < len(items)"),
    ("{p} in this.items", "{p} in items"),
    ("{p} in this.members", "{p} in members"),
    ("Some({p}) == this.owner", "{p} == owner"),
]
CONDITIONS = BOUNDS + [
    ("{p} < {q}", "{p} < {q}"),
    ("{p} == {q}", "{p} == {q}"),
    ("{p} > {k}", "{p} > {k}"),
    ("{p} != this.n", "{p} != n"),
    ("({p} < {k} or this.n == 2)", "({p} < {k} or n == 2)"),
    ("not ({p} < {k} and {q} < 2)", "not ({p} < {k} and {q} < 2)"),
    ("not ({p} in this.members)", "{p} not in members"),
    ("(forall x in this.items: x != {p})", "all(x != {p} for x in items)"),
    ("(exists x in this.items: 4 / x > {p})", "any(4 // x > {p} for x in items)"),
    ("this.items[{p}] != {q}", "items[{p}] != {q}"),
    ("this.items[1] == {p}", "items[1] == {p}"),
    ("{p} - this.n < {k}", "checked({p} - n) < {k}"),
    ("{p} <= this.n - 1", "{p} <= checked(n - 1)"),
]
STATEMENTS = [
    ("this.n = min({p}, 4)", "n = min({p}, 4)"),
    ("this.n = (this.n + 1) % 4", "n = (n + 1) % 4"),
    ("this.n -= 1", "n = checked(n - 1)"),
    ("this.owner = Some(min({p}, 2))", "owner = min({p}, 2)"),
    ("this.members.insert(min({p}, 2))", "members |= {{min({p}, 2)}}"),
    ("this.members.remove({p})", "members -= {{{p}}}"),
    ("this.items[0] = min({p}, 2)", "items = (min({p}, 2),) + items[1:]"),
    ("this.items = [this.items[0], min({p}, 1)]", "items = (items[0], min({p}, 1))"),
]
LAWS = [
    ("true", "True"),
    ("this.n != 3 or this.members.len() < 2", "n != 3 or len(members) < 2"),
    ("old(this.n) <= this.n + 2", "old[0] <= n + 2"),
]
SYSTEM = """system {name} {{
    state n: UInt64
    state items: List<UInt64>
    state members: Set<UInt64>
    state owner: Option<UInt64>
    provides new() -> Self {{ {name} {{ n: 1, items: [1], members: Set::new(), owner: None }} }}
    law safe() {{ {law} }}
{methods}}}
"""
INITIAL = (1, (1,), frozenset(), None)
METHOD = """def method(old, {parameters}):
    n, items, members, owner = old
    if not ({guard}):
        return None
    {body}
    if not ({law}):
        raise ArithmeticError
    return n, items, members, owner
"""


def checked(n):
    if not 0 <= n <= MAX:
        raise ArithmeticError
    return n


def fragment(rng, table, parameters, p=None):
    names = dict(p=p or rng.choice(parameters), q=rng.choice(parameters), k=rng.randrange(5))
    return [text.format(**names) for text in rng.choice(table)]


def random_method(rng, name, law):
    """Returns the DOL source, the Python function and its number of arguments."""
    parameters = ["a", "b"][:rng.randint(1, 2)]
    guard = [fragment(rng, BOUNDS, parameters, p) for p in parameters]
    for _ in range(rng.randrange(3)):
        guard.insert(rng.randint(0, len(guard)), fragment(rng, CONDITIONS, parameters))
    body = [fragment(rng, STATEMENTS, parameters) for _ in range(rng.randint(1, 2))]
    source = "    fun {}({}) requires {} {{ {} }}\n".format(
        name, ", ".join(p + ": UInt64" for p in parameters),
        rng.choice([" and ", " requires "]).join(g[0] for g in guard),
        "; ".join(s[0] for s in body) + ";")
    scope = {"checked": checked}
    exec(METHOD.format(parameters=", ".join(parameters), guard=" and ".join(g[1] for g in guard),
                       body="; ".join(s[1] for s in body), law=law), scope)
    return source, scope["method"], len(parameters)


def search(methods):
    """Returns (states, transitions, depth), and the calls that each failing method needs."""
    depths, queue, transitions, failures = {INITIAL: 0}, [INITIAL], 0, {}
    for state in queue:
        for name, (_, method, arity) in methods.items():
            for arguments in itertools.product(ARGUMENTS, repeat=arity):
                try:
                    successor = method(state, *arguments)
                except (ArithmeticError, IndexError):
                    failures.setdefault(name, depths[state] + 1)
                    continue
                transitions += successor is not None
                if successor is not None and successor not in depths:
                    depths[successor] = depths[state] + 1
                    queue.append(successor)
    return (len(queue), transitions, depths[queue[-1]]), failures


def random_system(seed):
    rng = random.Random(seed)
    law = rng.choice(LAWS)
    methods = {f"m{i}": random_method(rng, f"m{i}", law[1]) for i in range(rng.randint(2, 4))}
    source = "".join(method[0] for method in methods.values())
    return SYSTEM.format(name=f"S{seed}", law=law[0], methods=source), methods


def agrees(report, methods):
    counts, failures = search(methods)
    found = {}
    for calls, name in re.findall(r"in call (\d+)\n(?:    .*\n)*    (\w+)\(", report):
        found.setdefault(name, int(calls))
    reported = tuple(map(int, re.search(r"(\d+) states, (\d+) transitions, depth (\d+)",
                                        report).groups()))
    if "exhaustive" not in report:
        return reported[0] <= counts[0] and found.keys() <= failures.keys()
    verified = set(re.search(r"verified:(.*)", report)[1].split()) - {"new"}
    return reported == counts and found == failures and verified == methods.keys() - failures.keys()


def compare(explore, path, seeds):
    """Returns how many searches were exhaustive. Exits at the first difference."""
    systems = {seed: random_system(seed) for seed in seeds}
    path.write_text("module random\nfun is_small(n: UInt64) -> Bool { n < 3 }\n" +
                    "".join(source for source, _ in systems.values()))
    exhaustive = 0
    for engine in "--evaluated", "--compiled":
        output = subprocess.run([explore, engine, path], check=True, stdout=subprocess.PIPE,
                                text=True).stdout
        reports = re.findall(r"(?m)^random\.S(\d+)(.*\n(?: .*\n)*)", output)
        assert len(reports) == len(systems)
        for seed, report in reports:
            source, methods = systems[int(seed)]
            if not agrees(report, methods):
                sys.exit(f"{source}{engine}{report}expected: {search(methods)}")
        exhaustive = output.count("exhaustive")
    return exhaustive


def main(explore, directory, first="0", count="60"):
    seeds = range(int(first), int(first) + int(count))
    exhaustive = sum(compare(explore, Path(directory, "random.dol"), seeds[i:i + SYSTEMS_PER_FILE])
                     for i in range(0, len(seeds), SYSTEMS_PER_FILE))
    print(f"{exhaustive} of {len(seeds)} searches were exhaustive")
    if 2 * exhaustive < len(seeds):
        sys.exit("that is too few for the comparison to mean much")


main(*sys.argv[1:])
