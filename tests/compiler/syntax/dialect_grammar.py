"""Writes sources that follow dialect.grammar, until every choice in it has been taken several
times. dolc must parse all of them, format them without changing their meaning, and finish checking
them.

usage: dialect_grammar.py GRAMMAR FOLDER DOLC [SOURCES [SEED]]
"""
import pathlib
import random
import re
import subprocess
import sys

TOKEN = re.compile(r"""#[^\n]*|"(?:\\.|[^"\\])*"|'[^']*'|[A-Za-z_]+|[][(){}|;=$]""")
DEEPEST = 12  # nesting of rules below which the shortest way is taken

NAMES = "account event mail size owner total clock wheel river stone paper north".split()
WORDS = NAMES + "type state test from to val has docs".split()
UPPERS = "Item Order Ledger Gate Wheel Colour Box Level".split()
LEAVES = {
    "NAME": lambda r: r.choice(NAMES), "WORD": lambda r: r.choice(WORDS), "UPPER": lambda r: r.choice(UPPERS),
    "DECLARED": lambda r: r.choice(UPPERS + ["stock.Item", "account.settled", "greeting.service"]),
    "VERSION": lambda r: r.choice(["1.0.0", "0.2.11"]), "VERSION_AT": lambda r: r.choice(["@ 1.0.0", "@ 0.3.1"]),
    "STRING": lambda r: r.choice(['"it is { so }"', '"a \\"b\\" \\n\\t\\r\\\\"', '""']),
    "CHAR": lambda r: r.choice(["'x'", "'\\n'"]), "INT": lambda r: str(r.randrange(300)),
    "NUM": lambda r: r.choice(["0", "42", "1.5", "0.25"]), "URL": lambda r: r.choice(["example.org/a/b", "example.org/a.dol"]),
    "$": lambda r: "\n",
}
FAR = 99


class Grammar:
    """A grammar. Its nodes are (kind, content), where kind is text, leaf, rule, all, one, maybe or
    many. The content of `all` is a list of (whether there is a blank before the part, part)."""

    def __init__(self, source):
        self.tokens = []
        end = 0
        for match in TOKEN.finditer(source):
            if not match.group().startswith("#"):
                self.tokens.append((match.group(), match.start() > end))
            end = match.end()
        self.at = 0
        self.rules = {}
        while self.at < len(self.tokens):
            name = self.take()
            self.take("=")
            self.rules[name] = self.choice()
            self.take(";")
        self.heights = {}
        self.measure()

    def take(self, wanted=None):
        token = self.tokens[self.at][0]
        if wanted and token != wanted:
            sys.exit("the grammar: %s instead of %s near %s" % (token, wanted, self.tokens[self.at - 5:self.at]))
        self.at += 1
        return token

    def choice(self):
        ways = [self.sequence()]
        while self.tokens[self.at][0] == "|":
            self.at += 1
            ways.append(self.sequence())
        return ways[0] if len(ways) == 1 else ("one", ways)

    def sequence(self):
        parts = []
        while self.tokens[self.at][0] not in "|;)]}":
            token, blank = self.tokens[self.at]
            self.at += 1
            if token in "([{":
                inner = self.choice()
                self.take(")]}"["([{".index(token)])
                node = inner if token == "(" else ("maybe" if token == "[" else "many", inner)
            elif token[0] == '"':
                node = ("text", token[1:-1].replace('\\"', '"'))
            elif token[0] == "'":
                node = ("text", token[1:-1])
            else:
                node = ("leaf" if token in LEAVES else "rule", token)
            parts.append((blank and parts != [], node))
        return ("all", parts)

    def measure(self):
        """Computes how deeply rules are nested below each rule at least."""
        changed = True
        while changed:
            changed = False
            for name, node in self.rules.items():
                height = 1 + self.height(node)
                if height < self.heights.get(name, 99):
                    self.heights[name] = height
                    changed = True

    def height(self, node):
        kind, content = node
        if kind == "rule":
            return self.heights.get(content, 99)
        if kind == "all":
            return max((self.height(part) for _, part in content), default=0)
        return min(map(self.height, content)) if kind == "one" else 0


class Writer:
    def __init__(self, grammar, seed):
        self.grammar = grammar
        self.random = random.Random(seed)
        self.taken = {}  # how often each alternative of each choice was taken
        for name, rule in grammar.rules.items():
            self.prepare(name, rule)

    def distance(self, node):
        """Returns the number of rules on the way to an alternative that was never taken, or FAR."""
        kind, content = node
        if kind == "rule":
            return self.distances[content]
        if kind in ("one", "maybe", "many") and 0 in self.taken[id(node)]:
            return 0
        parts = content if kind == "one" else [p for _, p in content] if kind == "all" else []
        return min(map(self.distance, parts + [content] * (kind in ("maybe", "many"))), default=FAR)

    def look_around(self):
        """Must be called before each source. Computes the distances to the alternatives that were
        never taken."""
        self.distances = dict.fromkeys(self.grammar.rules, FAR)
        for _ in range(DEEPEST if self.untaken() else 0):
            for name, rule in self.grammar.rules.items():
                self.distances[name] = min(self.distances[name], 1 + self.distance(rule))

    def prepare(self, name, node):
        kind, content = node
        if kind in ("one", "maybe", "many"):
            self.taken[id(node)] = [0] * (len(content) if kind == "one" else 2)
        if kind in ("maybe", "many"):
            self.prepare(name, content)
        for part in content if kind in ("one", "all") else []:
            self.prepare(name, part if kind == "one" else part[1])

    def decide(self, node, ways, depth):
        """Returns the index of an alternative, usually of one that was rarely taken."""
        if depth > DEEPEST:
            return min(range(len(ways)), key=lambda i: self.grammar.height(ways[i]))
        counts = self.taken[id(node)]
        way = min(range(len(ways)), key=lambda i: (min(counts[i], self.distance(ways[i])), self.random.random()))
        counts[way] += 1
        return way

    def write(self, node, depth=0):
        kind, content = node
        if kind == "text":
            return content
        if kind == "leaf":
            return LEAVES[content](self.random)
        if kind == "rule":
            return self.write(self.grammar.rules[content], depth + 1)
        if kind == "one":
            return self.write(content[self.decide(node, content, depth)], depth)
        if kind in ("maybe", "many"):
            times = self.decide(node, [("all", []), content], depth)
            if times and kind == "many" and depth < 6:
                times += self.random.randrange(3)
            pieces = [self.write(content, depth) for _ in range(times)]
            return "".join(" " * (i > 0 and piece[:1] != ",") + piece for i, piece in enumerate(pieces))
        text = ""
        for blank, part in content:
            written = self.write(part, depth)
            text += " " * (blank and written != "") + written
        return text

    def untaken(self):
        return sum(counts.count(0) for counts in self.taken.values())


def indented(text):
    """Indents each line by the number of open braces, as people do."""
    lines, depth = [], 0
    for line in text.split("\n"):
        line = line.strip()
        bare = re.sub(r'"(?:\\.|[^"\\])*"', "", line)
        lines.append("    " * (depth - bare.startswith(("}", ")", ">"))) + line if line else "")
        depth += bare.count("{") - bare.count("}")
    return "\n".join(lines)


def verdict(name, findings):
    print(("not ok " if findings else "ok ") + name)
    for line in findings.splitlines()[:40]:
        print("  " + line)


def run(dolc, *arguments):
    """Runs dolc. Returns its messages, and its exit code if that is unusual."""
    done = subprocess.run([dolc, *arguments], capture_output=True, text=True)
    return done.stderr + ("" if done.returncode in (0, 1) else "exit %d" % done.returncode)


def main():
    path, folder, dolc = sys.argv[1:4]
    count, seed = (int(a) for a in (sys.argv[4:] + ["300", "1"][len(sys.argv) - 4:]))
    writer = Writer(Grammar(pathlib.Path(path).read_text(encoding="utf-8")), seed)
    folder = pathlib.Path(folder)
    folder.mkdir(parents=True, exist_ok=True)
    files = []
    for i in range(count):
        writer.look_around()
        files.append(folder / ("s%d.dol" % i))
        files[-1].write_text(indented(writer.write(("rule", "file"))), encoding="utf-8")
    untaken = writer.untaken()
    verdict("every choice of the grammar is in a source", "%d are not" % untaken if untaken else "")
    verdict("every source is read", run(dolc, "fmt", "--diff", *files))
    run(dolc, "fmt", *files)
    verdict("and again after it was formatted", run(dolc, "fmt", "--check", *files))
    ended = [run(dolc, "check", "--max-errors", "1", f) for f in files[:50]]
    verdict("and can be checked", "\n".join(e for e in ended if "exit " in e or "internal" in e))


main()
