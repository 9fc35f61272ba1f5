#!/usr/bin/env python3
"""Properties of small integers, and an independent oracle for them.

Each claim of a corpus is a function with the result Bool, which must be true for all arguments that
meet the precondition, without any trap:

    // holds
    fun c1(a: UInt8, b: UInt8) -> Bool
        requires a < 10 and b <= a
        ensures result
    {
        a - b < 10
    }

  judge.py label CORPUS          computes every label by trying all arguments; exit 1 if one is wrong
  judge.py compare CORPUS ANSWER compares the labels with what `dolc prove --all` said
  judge.py draw SEED COUNT LEVEL prints new claims: level 1 is linear, 2 has products and quotients
  judge.py shipped LABELS ANSWER compares the constraints of real specifications with labels (shipped.txt)
  judge.py rewrite CORPUS NUMBER prints the corpus in other words that mean the same, in one of 20 ways
"""
import ast
import random
import re
import sys

RANGES = {"UInt8": (0, 255), "Int8": (-128, 127), "Bool": (0, 1)}
CLAIM = re.compile(r"// (holds|fails)\nfun (\w+)\(([^)]*)\) -> Bool\n    requires (.*)\n"
                   r"    ensures result\n\{\n    (.*)\n\}\n")


class Trap(Exception):
    pass


def checked(low, high):
    def check(value):
        if low <= value <= high:
            return value
        raise Trap
    return check


def divide(a, b):
    if b == 0:
        raise Trap
    return abs(a) // abs(b) * (1 if (a < 0) == (b < 0) else -1)


def remainder(a, b):
    return a - b * divide(a, b)


class Checked(ast.NodeTransformer):
    """Wraps arithmetic in calls that trap as DOL does."""

    def visit_BinOp(self, node):
        self.generic_visit(node)
        if isinstance(node.op, (ast.Div, ast.Mod)):
            name = "divide" if isinstance(node.op, ast.Div) else "remainder"
            node = ast.Call(ast.Name(name, ast.Load()), [node.left, node.right], [])
        return ast.Call(ast.Name("fit", ast.Load()), [node], [])


def compiled(text, names, kind):
    # `not a < b` means the same in both languages because the corpus has parentheses there.
    tree = Checked().visit(ast.parse(f"lambda {', '.join(names)}: {text}", mode="eval"))
    ast.fix_missing_locations(tree)
    low, high = RANGES[kind]
    scope = {"fit": checked(low, high), "divide": divide, "remainder": remainder,
             "true": True, "false": False}
    return eval(compile(tree, "claim", "eval"), scope)


def claims(path):
    with open(path, encoding="utf-8") as file:
        return CLAIM.findall(file.read())


def label(params, condition, body):
    """Tries all arguments. A trap in the precondition is a trap of the function."""
    pairs = [p.split(": ") for p in params.split(", ")]
    names, kind = [p[0] for p in pairs], pairs[0][1]
    before, after = compiled(condition, names, kind), compiled(body, names, kind)
    low, high = RANGES[kind]
    every = range(low, high + 1)
    try:
        if len(names) == 1:
            good = all(after(a) for a in every if before(a))
        else:
            good = all(after(a, b) for a in every for b in every if before(a, b))
    except Trap:
        good = False
    return "holds" if good else "fails"


def check_labels(path):
    wrong = 0
    for given, name, params, condition, body in claims(path):
        if label(params, condition, body) != given:
            print(f"{name} is labelled '{given}', and that is wrong")
            wrong += 1
    return wrong


def compare(path, answers):
    """Returns whether nothing is wrong and at least 95 % is decided."""
    verdicts = {}
    with open(answers, encoding="utf-8") as file:
        for line in file:
            parts = line.split(": ")
            if len(parts) >= 4:
                # A claim with contradictory preconditions holds vacuously.
                verdict = "proved" if "satisfy the preconditions" in line else parts[1]
                verdicts.setdefault(parts[2].split(".")[-1], set()).add(verdict)
    all_claims, wrong, open_ = claims(path), 0, []
    for given, name, *_ in all_claims:
        said = verdicts.get(name, {"proved"})
        refuted, proved = "refuted" in said, said == {"proved"}
        if (refuted and given == "holds") or (proved and given == "fails"):
            print(f"{name}: {given}, but dolc says {', '.join(sorted(said))}")
            wrong += 1
        elif not refuted and not proved:
            open_.append(name)
    decided = len(all_claims) - len(open_)
    print(f"{len(all_claims)} claims, {decided} decided, {wrong} wrong")
    if decided * 100 < len(all_claims) * 95:
        print("not decided:", *open_)
    return wrong == 0 and decided * 100 >= len(all_claims) * 95


def shipped(labels, answers):
    """Returns whether nothing is wrong and at least 95 % of the constraints are decided."""
    with open(labels, encoding="utf-8") as file:
        expected = dict(line.split() for line in file if line.strip() and line[0] != "#")
    with open(answers, encoding="utf-8") as file:
        lines = [line.rstrip("\n").split(": ", 3) for line in file]
    lines = [line for line in lines if len(line) == 4]
    genes = {line[2] for line in lines if line[3].startswith("some value satisfies")}
    said = {}
    for place, verdict, about, _ in lines:
        source, number, _ = place.rsplit(":", 2)
        if about in genes or is_constraint(source, int(number), about.rsplit(".", 1)[1]):
            said.setdefault(about, set()).add(verdict)
    wrong, open_ = [], []
    for about, verdicts in sorted(said.items()):
        fails = about in expected
        if ("refuted" in verdicts and not fails) or (verdicts == {"proved"} and fails):
            wrong.append(about)
        elif "refuted" not in verdicts and verdicts != {"proved"}:
            open_.append(about)
    print(f"{len(said)} genes and constraints, {len(said) - len(open_)} decided, {len(wrong)} wrong")
    print("wrong:", *wrong, "not decided:", *open_)
    return len(said) >= 5 and not wrong and len(open_) * 20 <= len(said)


SOURCES = {}


def is_constraint(source, number, name):
    """Whether the line belongs to the constraint of this name, and not to a function."""
    if source not in SOURCES:
        with open(source, encoding="utf-8") as file:
            SOURCES[source] = file.read().splitlines()
    for line in reversed(SOURCES[source][:number]):
        if re.match(rf" *(constraint {name}\b|has {name}\b.* where )", line):
            return True
        if re.match(r" *(fun|provides|is|atomic|operator|gene|constraint) ", line):
            return False
    return False


class Drawer:
    def __init__(self, seed, level):
        self.random, self.level = random.Random(seed), level
        self.kind = self.random.choice(["UInt8", "UInt8", "Int8"])
        self.names = self.random.choice([["a"], ["a", "b"], ["a", "b"]])

    def number(self):
        low = 0 if self.kind == "UInt8" else -20
        return str(self.random.choice([self.random.randint(low, 20), self.random.randint(low, 127)]))

    def term(self, depth=0):
        r = self.random.random()
        if depth > 1 or r < 0.45:
            return self.random.choice(self.names)
        if r < 0.55:
            return self.number().replace("-", "0 - ") if depth == 0 else "3"
        ops = ["+", "-"] if self.level == 1 else ["+", "-", "*", "/", "%"]
        op = self.random.choice(ops)
        right = self.term(depth + 1)
        if op in "/%" and self.random.random() < 0.7:
            right = str(self.random.randint(2, 9))
        left = self.term(depth + 1)
        if left.isdigit() and right.isdigit(): # arithmetic of literals has another type
            left = self.random.choice(self.names)
        return f"({left} {op} {right})"

    def comparison(self):
        op = self.random.choice(["<", "<=", ">", ">=", "==", "!="])
        right = self.number() if self.random.random() < 0.6 else self.term(1)
        return f"{self.term()} {op} {right}"

    def condition(self, most):
        parts = [self.comparison() for _ in range(self.random.randint(1, most))]
        text = parts[0]
        for part in parts[1:]:
            text = f"({text}) {self.random.choice(['and', 'and', 'or'])} ({part})"
        return text

    def bounds(self):
        return " and ".join(f"{n} < {self.random.randint(3, 60)}" for n in self.names)


def draw(seed, count, level):
    """Half of the properties hold, so that guessing one verdict scores badly."""
    wanted, made, number = {"holds": count // 2, "fails": count - count // 2}, 0, 0
    while made < count:
        number += 1
        d = Drawer(f"{seed}.{number}", level)
        condition, body = d.condition(2), d.condition(2)
        if d.random.random() < 0.6:
            condition = f"{d.bounds()} and ({condition})"
        params = ", ".join(f"{n}: {d.kind}" for n in d.names)
        given = label(params, condition, body)
        if not wanted[given]:
            continue
        wanted[given] -= 1
        made += 1
        print(f"\n// {given}\nfun c{made}({params}) -> Bool\n    requires {condition}\n"
              f"    ensures result\n{{\n    {body}\n}}")


SIGNS = {ast.Add: "+", ast.Sub: "-", ast.Mult: "*", ast.Div: "/", ast.Mod: "%", ast.Lt: "<",
         ast.LtE: "<=", ast.Gt: ">", ast.GtE: ">=", ast.Eq: "==", ast.NotEq: "!="}
MIRRORED = {"<": ">", "<=": ">=", ">": "<", ">=": "<=", "==": "==", "!=": "!="}
OPPOSITE = {"<": ">=", "<=": ">", ">": "<=", ">=": "<", "==": "!=", "!=": "=="}


def other_words(node, ways):
    """Returns the expression with every rewrite in `ways` applied."""
    if isinstance(node, ast.BoolOp):
        parts = [other_words(n, ways) for n in node.values]
        word = " and " if isinstance(node.op, ast.And) else " or "
        if "morgan" in ways:
            word = " or " if word == " and " else " and "
            return "!(" + word.join(f"!({p})" for p in parts) + ")"
        return "(" + word.join(parts) + ")"
    if isinstance(node, ast.Compare):
        left, right = other_words(node.left, ways), other_words(node.comparators[0], ways)
        sign = SIGNS[type(node.ops[0])]
        if "mirror" in ways:
            left, sign, right = right, MIRRORED[sign], left
        if "opposite" in ways:
            return f"!({left} {OPPOSITE[sign]} {right})"
        return f"({left} {sign} {right})"
    if isinstance(node, ast.BinOp):
        left, right = other_words(node.left, ways), other_words(node.right, ways)
        sign = SIGNS[type(node.op)]
        if "commute" in ways and sign in "+*":
            left, right = right, left
        return f"({left} {sign} {right})"
    if isinstance(node, ast.UnaryOp):
        return f"(-{other_words(node.operand, ways)})"
    if isinstance(node, ast.Name) and "rename" in ways:
        return {"a": "zebra", "b": "apple"}.get(node.id, node.id)
    return ast.unparse(node)


WAYS = ["morgan", "mirror", "opposite", "commute", "rename", "local", "reverse"]


def rewrite(path, number):
    """The first variants apply one rewrite each, and the rest apply two."""
    pairs = [{x, y} for i, x in enumerate(WAYS) for y in WAYS[i + 1:]]
    ways = ([{w} for w in WAYS] + pairs)[number]
    all_claims = claims(path)
    print("module other @ 1.0.0")
    for given, name, params, condition, body in reversed(all_claims) if "reverse" in ways else all_claims:
        before = other_words(ast.parse(condition, mode="eval").body, ways)
        after = other_words(ast.parse(body, mode="eval").body, ways)
        if "rename" in ways:
            params = params.replace("a:", "zebra:").replace("b:", "apple:")
        if "local" in ways:
            after = f"let answer = {after}\n    answer"
        print(f"\n// {given}\nfun {name}({params}) -> Bool\n    requires {before}\n"
              f"    ensures result\n{{\n    {after}\n}}")


def main():
    command, *args = sys.argv[1:]
    if command == "draw":
        draw(args[0], int(args[1]), int(args[2]))
        return 0
    if command == "rewrite":
        rewrite(args[0], int(args[1]))
        return 0
    if command == "shipped":
        return 0 if shipped(*args) else 1
    if command == "label":
        return 1 if check_labels(args[0]) else 0
    return 0 if compare(*args) else 1


if __name__ == "__main__":
    sys.exit(main())
