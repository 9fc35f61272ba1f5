r"""Expands the templates of grammar.txt and library.txt into DOL.

In a template, a sigil is followed by the key of a type (see values.py; K is a function):

    #N  an expression      $N  a variable      !N  a mutable place      ?N  a literal
    @N  declares a variable      &N  declares an alias      %N  the name of the type

\1, \2, ... repeat the variables of the template, and LAST is the latest declared integer. `~` ends
the scope of the declared variables, and KEEP extends it to the enclosing block. `;` ends a line.
BLOCK and LOOP stand for statements. Any other upper-case word is a heading of grammar.txt or a row
of CHOICES.
"""
import collections
import contextlib
import dataclasses
import functools
import os
import re

from values import INTEGERS, Record, make_types

CHOICES = {
    "CMP": ["<", "<=", "==", "!=", ">", ">="], "ARITH": ["add", "sub", "mul"],
    "OPERATOR": ["+", "-", "*", "/", "%"], "SMALL": ["0", "1", "2", "3"],
    "POSITIVE": ["1", "2", "3", "4"],
    "MATH": ["sqrt", "sqrt", "floor", "ceil", "round", "abs"],
    "MULDIV": ["mul_div", "mul_div_ceil", "mul_div_round"], "INTEGER": list(INTEGERS),
    "VISIBLE": ["", "private"],
}
WORDS = [*CHOICES, "BLOCK", "LOOP", "RETURN", "KEEP", "LAST", "ACCUMULATE", "EXIT"]
TOKEN = re.compile(rf"([#$!?@&%])([A-Z]+)\b|\\(\d)|(~)|(?<![A-Z])({'|'.join(WORDS)})\b")
SELF_TYPED = {"N", "U", "B", "F", "S", "C", "E", "G", "W"}  # a literal can be any operand
PROBE = "// probe "

Variable = collections.namedtuple("Variable", "name key is_mutable")
Production = collections.namedtuple("Production", "weight flags template")


def read_beside(name):
    with open(os.path.join(os.path.dirname(__file__), name), encoding="utf-8") as file:
        return file.read()


def read_grammar():
    grammar = {}
    for section in read_beside("grammar.txt").split("\n== ")[1:]:
        heading, *lines = section.strip().splitlines()
        rows = (re.fullmatch(r"(\d+)(\S*) (.*)", line).groups() for line in lines)
        grammar[heading] = tuple(Production(int(weight), *rest) for weight, *rest in rows)
    return grammar


GRAMMAR = read_grammar()
LIBRARY = {re.search(r"(?:fun|const|gene|type|trait|system) (\w+)", text)[1]: text.strip()
           for text in read_beside("library.txt").split("\n\n")[1:]}


@functools.cache
def needs(production):
    """Returns the variables that a production uses, such as "$N", and "{" if it nests a block."""
    text = re.sub("BLOCK|LOOP", "${", production.template)
    return {found.replace("${", "{") for found in re.findall(r"[$!][A-Z]+|\$\{", text)}


@functools.lru_cache(maxsize=4096)
def possible(productions, offered, excluded):
    return [p for p in productions if set(excluded).isdisjoint(p.flags) and needs(p) <= offered]


class Unavailable(Exception):
    """The template needs a variable that is not in scope."""


@dataclasses.dataclass(frozen=True)
class Scope:
    variables: tuple = ()
    result: str = None  # the key of the function's result type
    in_loop: bool = False
    is_pure: bool = False
    extra: tuple = ()  # statements that only this function can use, such as calls

    def but(self, **changes):
        return dataclasses.replace(self, **changes)


class Expander:
    """The random choices of one program. Each program uses its own subset of the productions
    (Groce et al., "Swarm Testing", ISSTA 2012), so that rare constructs occur together."""

    def __init__(self, rng, without=""):
        self.rng = rng
        integer = rng.choice(["UInt8"] * 6 + ["UInt64", "Int8"] * 2 + list(INTEGERS))
        self.types = make_types(integer, rng.choice(["Float64", "Float64", "Float32"]))
        self.without = without + rng.choice(["", "+"])  # flags of productions that are left out
        self.weights = collections.defaultdict(lambda: rng.choice([0.02, 0.02, 1, 1, 4]))
        self.statements = GRAMMAR["statement"]
        self.used = set()  # the productions that were expanded
        self.probes = []  # the scope at each line that begins with PROBE
        self.count = 0

    def type_name(self, key):
        integer = self.types["N"].name
        return f"fun({integer}) -> {integer}" if key == "K" else self.types[key].name

    def literal(self, key):
        return "(|x| x)" if key == "K" else self.types[key].literal(self.types[key].draw(self.rng))

    def fresh_name(self):
        self.count += 1
        return f"v{self.count}"

    def declare(self, scope, name, key, is_mutable):
        """Returns the scope with the variable and, if it is a record, with its fields."""
        added = [Variable(name, key, is_mutable)]
        if isinstance(self.types.get(key), Record):
            added += [Variable(f"{name}.{f}", "N", is_mutable) for f in self.types[key].fields]
        return scope.but(variables=scope.variables + tuple(added))

    def variable(self, scope, key, is_mutable=False, taken=()):
        names = [v.name for v in scope.variables
                 if v.key == key and v.is_mutable >= is_mutable and v.name not in taken]
        if not names:
            raise Unavailable
        return self.rng.choice(names + names[-1:])

    def expression(self, scope, key, depth):
        if key in GRAMMAR and (depth > 0 and self.rng.random() < 0.7 or key == "INVARIANT"):
            with contextlib.suppress(Unavailable):
                return self.produce(scope, GRAMMAR[key], depth - 1)[0]
        in_scope = any(v.key == key for v in scope.variables)
        if key == "B" and self.rng.random() < (0.5 if in_scope else 0.95):
            return self.expand(scope, "($N CMP #N)", 0)[0]
        if key in SELF_TYPED and (not in_scope or self.rng.random() < 0.25):
            return self.literal(key)
        if not in_scope and depth > -2 and key in GRAMMAR:
            return self.produce(scope, GRAMMAR[key], depth - 1)[0]
        return self.variable(scope, key)

    def produce(self, scope, productions, depth):
        """Expands a random production that is possible in the scope."""
        excluded = self.without + "l" * (not scope.in_loop) + "h" * scope.is_pure
        offered = {"$" + v.key for v in scope.variables} | {"{" * (depth >= 0)}
        offered |= {"!" + v.key for v in scope.variables if v.is_mutable}
        rows = possible(productions, frozenset(offered), excluded)
        weights = [p.weight * self.weights[p] for p in rows]
        for row in self.rng.choices(rows, weights, k=5) if rows else ():
            used = set(self.used)
            try:
                expanded = self.expand(scope, row.template, depth)
                self.used.add(row)
                return expanded
            except Unavailable:
                self.used = used
        raise Unavailable

    def block(self, scope, depth, length=None):
        """Returns statements, with a candidate line for a probe before and after each."""
        lines = [self.probe(scope)]
        for _ in range(length or self.rng.choice([1, 1, 2, 2])):
            rows = scope.extra if scope.extra and self.rng.random() < 0.4 else self.statements
            try:
                text, scope = self.produce(scope, rows, depth - 1)
                lines += [text, self.probe(scope)]
            except Unavailable:
                continue
        return "\n" + "\n".join(lines) + "\n"

    def probe(self, scope):
        self.probes.append(scope)
        return f"{PROBE}{len(self.probes) - 1}"

    def text(self, scope, template, depth=1):
        return self.expand(scope, template, depth)[0]

    def expand(self, outer, template, depth):
        """Returns the text, and the scope after it."""
        expansion = Expansion(self, outer, template, depth)
        text = TOKEN.sub(expansion.replace, re.sub("; ?", "\n", template))
        return text, expansion.declared if "KEEP" in template else outer


class Expansion:
    """The state of one template while its tokens are replaced from left to right."""

    def __init__(self, expander, outer, template, depth):
        self.expander, self.outer, self.depth = expander, outer, depth
        self.declared = outer
        self.names = []
        is_statement = re.search(r"KEEP|BLOCK|LOOP|^!|^if|^for", template)
        self.operand_depth = expander.rng.choice([0, 1, 1, 2]) if is_statement else depth

    def scope_at(self, match):
        """A variable is not in scope in its own initializer, or in the head of its loop."""
        line = match.string[:match.start()].rsplit("\n", 1)[-1]
        is_head = re.search(r"(let|mut|for|forall|exists) [^=]*[@&][A-Z]+\b[^{|]*$", line)
        if not is_head or re.search(r" in [^{]*: |invariant", line):
            return self.declared
        count = len(re.findall(r"[@&][A-Z]", line))
        hidden = [name for name in self.names if self.is_declared(name)][-count:]
        return self.declared.but(variables=tuple(
            v for v in self.declared.variables if v.name.split(".")[0] not in hidden))

    def is_declared(self, name):
        return all(v.name != name for v in self.outer.variables)

    def replace(self, match):
        sigil, key, number, tilde, word = match.groups()
        if number:
            return self.names[int(number) - 1]
        if tilde:
            self.declared = self.outer
            return ""
        scope = self.outer if self.declared is self.outer else self.scope_at(match)
        return self.word(scope, word) if word else self.typed(scope, sigil, key)

    def typed(self, scope, sigil, key):
        e = self.expander
        if sigil == "#":
            return e.expression(scope.but(is_pure=True) if key == "INVARIANT" else scope, key,
                                self.operand_depth)
        if sigil in "?%":
            return e.literal(key) if sigil == "?" else e.type_name(key)
        if sigil in "@&":
            name = e.fresh_name()
            self.declared = e.declare(self.declared, name, key, sigil == "&")
        else:
            name = e.variable(scope, key, sigil == "!", self.names if sigil == "!" else ())
        self.names.append(name)
        return name

    def word(self, scope, word):
        e = self.expander
        if word in CHOICES:
            return e.rng.choice(CHOICES[word])
        if word in ("BLOCK", "LOOP"):
            return e.block(scope.but(in_loop=scope.in_loop or word == "LOOP"), self.depth)
        if word == "RETURN":
            return "return " + e.expression(scope, scope.result, 1) if scope.result else "return"
        if word == "LAST":
            return [v.name for v in scope.variables if v.key == "N"][-1]
        return "" if word == "KEEP" else e.produce(scope, GRAMMAR[word], 0)[0]
