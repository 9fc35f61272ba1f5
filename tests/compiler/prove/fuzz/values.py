"""The types of random programs, their random values, and how values are written in DOL.

A value is represented as its JSON. Templates refer to a type by a short upper-case key.
"""
import json

INTEGERS = {f"{'U' * unsigned}Int{bits}":
            (0, 2 ** bits - 1) if unsigned else (-2 ** (bits - 1), 2 ** (bits - 1) - 1)
            for unsigned in (True, False) for bits in (8, 16, 32, 64)}


class Scalar:
    """A type whose values are compared with a literal."""

    def __init__(self, name, common, rare=()):
        self.name, self.common, self.rare = name, common, rare

    def draw(self, rng):
        return rng.choice(self.rare if self.rare and rng.random() < 0.2 else self.common)

    def literal(self, value):
        return json.dumps(value, ensure_ascii=False)

    def facts(self, expr, value):
        """Returns conditions that hold if `expr` has the value, and together determine it."""
        return [f"{expr} == {self.literal(value)}"]


class Integer(Scalar):
    def __init__(self, name):
        low, high = INTEGERS[name]
        super().__init__(name, [0, 0, 1, 1, 2, 3, 5] + [-1, -2] * (low < 0),
                         [low, high, high, high - 1, high // 2 + 1, 7, 100])

    def literal(self, value):
        return f"({value})" if int(value) < 0 else str(value)


class Float(Scalar):
    SPECIAL = {"NaN": "0.0", "Infinity": "1.0", "-Infinity": "-1.0"}

    def __init__(self, name):
        limits = [1e308, -1e308, 5e-324] if name == "Float64" else [3e38, -3e38, 1e-45]
        super().__init__(name, [0.0, -0.0, 0.5, 1.0, -1.0, -0.5, 2.0, 2.5, 100.0, *self.SPECIAL],
                         limits + [0.1, 255.5, 16777217.0, 2.0 ** 63])

    def literal(self, value):
        if value in self.SPECIAL:
            return f"(({self.SPECIAL[value]} as {self.name}) / 0.0)"
        return f"({repr(float(value)).replace('+', '')} as {self.name})"

    def facts(self, expr, value):
        return [f"{expr} != {expr}"] if value == "NaN" else super().facts(expr, value)


class Char(Scalar):
    def literal(self, value):
        return f"'{value}'"


class Enum(Scalar):
    """`cases` maps the name of each variant to the type of its payload, or to None."""

    def __init__(self, name, cases, prefix=""):
        super().__init__(name, list(cases))
        self.cases, self.prefix = cases, prefix

    def draw(self, rng):
        case = super().draw(rng)
        return {case: self.cases[case].draw(rng)} if self.cases[case] else case

    def literal(self, value):
        if isinstance(value, str):
            return self.prefix + value
        (case, payload), = value.items()
        return f"{self.prefix}{case}({self.cases[case].literal(payload)})"


class Option(Scalar):
    def __init__(self, item):
        super().__init__(f"Option<{item.name}>", ())
        self.item = item

    def draw(self, rng):
        return self.item.draw(rng) if rng.random() < 0.7 else None

    def literal(self, value):
        return "None" if value is None else f"Some({self.item.literal(value)})"


class Pair(Scalar):
    def __init__(self, first, second):
        super().__init__(f"({first.name}, {second.name})", ())
        self.parts = first, second

    def draw(self, rng):
        return [part.draw(rng) for part in self.parts]

    def literal(self, value):
        return f"({', '.join(part.literal(v) for part, v in zip(self.parts, value))})"


class Record:
    """A gene whose fields have one type. Drawn fields ascend, which satisfies its constraint."""

    def __init__(self, name, fields, item):
        self.name, self.fields, self.item = name, fields, item

    def draw(self, rng):
        return dict(zip(self.fields, sorted(self.item.draw(rng) for _ in self.fields)))

    def literal(self, value):
        fields = ", ".join(f"{name}: {self.item.literal(v)}" for name, v in value.items())
        return f"({self.name} {{ {fields} }})"

    def facts(self, expr, value):
        return [f for name, v in value.items() for f in self.item.facts(f"{expr}.{name}", v)]


class List:
    def __init__(self, item):
        self.name, self.item = f"List<{item.name}>", item

    def draw(self, rng):
        return [self.item.draw(rng) for _ in range(rng.choice([0, 1, 1, 2, 2, 3, 3]))]

    def literal(self, value):
        return f"[{', '.join(map(self.item.literal, value))}]"

    def facts(self, expr, value):
        return [f"{expr}.len() == {len(value)}"] + [
            fact for i, v in enumerate(value[:6]) for fact in self.item.facts(f"{expr}[{i}]", v)]


class Set(List):
    def __init__(self, item):
        super().__init__(item)
        self.name = f"Set<{item.name}>"

    def literal(self, value):
        return f"set_of({super().literal(value)})"

    def facts(self, expr, value):
        return [f"{expr}.len() == {len(value)}"] + [
            f"{expr}.contains({self.item.literal(v)})" for v in value]


class Map:
    def __init__(self, key, item):
        self.name, self.key, self.item = f"Map<{key.name}, {item.name}>", key, item

    def draw(self, rng):
        return {self.key.draw(rng): self.item.draw(rng) for _ in range(rng.randrange(4))}

    def literal(self, value):
        entries = (f"{self.key.literal(k)}: {self.item.literal(v)}" for k, v in value.items())
        return f"{{ {', '.join(entries)} }}" if value else "{}"

    def facts(self, expr, value):
        found = [f"{expr}.len() == {len(value)}"]
        for key, item in value.items():
            key = self.key.literal(key)
            found.append(f"{expr}.contains_key({key})")
            found += self.item.facts(f"{expr}.get({key}).unwrap()", item)
        return found


def make_types(integer, real):
    """Returns the types by key, for a program that computes with the two given number types."""
    n, f = Integer(integer), Float(real)
    mode = Enum("Mode", {"Off": None, "Low": None, "High": None}, "Mode::")
    string = Scalar("String", ["", "a", "ab", "7", " a", "é"])
    span = Record("Span", ["lo", "hi"], n)
    return {
        "N": n, "F": f, "E": mode, "G": span, "U": Scalar("UInt64", [0, 0, 1, 1, 2, 3]),
        "B": Scalar("Bool", [False, True]), "C": Char("Char", ["a", "Z", "7", " ", "é"]),
        "S": string,
        "V": Enum("Shape", {"Dot": None, "Line": n, "Area": span}, "Shape::"),
        "O": Option(n), "R": Enum(f"Result<{integer}, Mode>", {"Ok": n, "Err": mode}),
        "P": Pair(n, n), "W": Record("Amount", ["units"], n), "T": Set(n), "L": List(n),
        "LF": List(f), "LG": List(span), "LL": List(List(n)), "M": Map(n, n), "MG": Map(n, span),
        "ML": Map(n, List(n)), "MS": Map(string, n),
    }
