"""proofs.py SCRATCH COUNT: has `dolc prove` decide random claims about patterns, and checks each
proof by trying all short strings with Python's `re`."""
import itertools
import random
import re
import subprocess
import sys
from pathlib import Path

rng = random.Random(1)
STRINGS = ["".join(s) for n in range(6) for s in itertools.product("ab-é", repeat=n)]


def pattern():
    atoms = ["a", "b", "é", "[ab]", "[^a]", ".", "(?:a|bb)", "(?:ab|é)"]
    body = "".join(rng.choice(atoms) + rng.choice(["", "", "?", "*", "+", "{1,2}"])
                   for _ in range(rng.randint(1, 2)))
    return rng.choice(["^", "^", ""]) + body + rng.choice(["$", "$", ""])


def claim():
    """Returns a condition on `s` in DOL and in Python."""
    other, n, text = pattern(), rng.randint(1, 4), rng.choice(STRINGS[:21])
    return rng.choice([
        (f's.matches("{other}")', lambda s: re.search(other, s)),
        (f'not s.matches("{other}")', lambda s: not re.search(other, s)),
        (f"s.char_count() <= {n}", lambda s: len(s) <= n),
        (f"s.char_count() >= {n}", lambda s: len(s) >= n),
        ("s.char_count() == s.len()", str.isascii),
        (f's != "{text}"', lambda s: s != text),
    ])


def main():
    cases = [(pattern(), *claim()) for _ in range(int(sys.argv[2]))]
    lines = [f'fun f{i}(s: String) {{ assert(not s.matches("{given}") or {text}) }}'
             for i, (given, text, _) in enumerate(cases)]
    program = Path(sys.argv[1]) / "claims.dol"
    program.write_text("\n".join(["module claims", *lines, ""]), encoding="utf-8")
    # With one trial, random tests cannot cover up a wrong proof.
    command = ["dolc", "prove", "--fresh", "--solver", "", "--trials", "1", program]
    report = subprocess.run(command, capture_output=True, encoding="utf-8").stderr
    unproved = {int(line) - 2 for line in re.findall(r"claims\.dol:(\d+):\d+: ", report)}
    wrong = [lines[i] for i, (given, _, holds) in enumerate(cases) if i not in unproved and
             any(re.search(given, s) and not holds(s) for s in STRINGS)]
    for line in wrong:
        print("proved, but false:", line)
    good = not wrong and "the proof is wrong" not in report and 0 < len(unproved) < 0.9 * len(cases)
    print("ok" if good else "not ok", f"{len(cases) - len(unproved)} proofs about patterns hold")


main()
