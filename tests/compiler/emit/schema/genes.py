"""Random DOL types with @json forms and constraints, and JSON values that are close to valid.

Constants and values come from the same small pools, so that values often lie on a boundary. The
values need not be valid: DOL's verdict is the expected answer.
"""
import json
import re

TEXTS = ["", "a", "b", "ab", "a.b", "é", "éé", "😀", "a😀", "abc", "(a", "7", "ba", "abcde"]
PATTERNS = ["^[a-z]+$", "b", "^a", r"^(?:a|é)*$", r"^a\.b$", "^.{2}$", r"^\d$", "^a|b$"]
FLOATS = [-1.5, 0.0, 0.1, 1.0, 2.5]
OPERATORS = ["<", "<=", ">", ">=", "==", "!="]
FORMATS = {"Email": ["ada@example.org", "ada"], "Uri": ["https://example.org/a?b", "a b"],
           "Uuid": ["f81d4fae-7dec-11d0-a765-00a0c91e6bf6", "f81d4fae"],
           "Date": ["2024-02-29", "2026-02-29"],
           "DateTime": ["1965-03-01T08:15:00.123456+01:00", "2026-01-31T12:00:00"]}


def quoted(text):
    return json.dumps(text, ensure_ascii=False)


class Type:
    """A DOL type, spelled `name`. Its method `value` returns a JSON value."""

    def __init__(self, module, name):
        self.module, self.random, self.name = module, module.random, name

    def literal(self):
        """Returns a DOL expression of this type, or None."""

    def atom(self, _):
        """Returns a condition on the given expression, or None."""

    def compare(self, left, right):
        operands = [left, right] if self.random.random() < 0.8 else [right, left]
        return f" {self.random.choice(OPERATORS)} ".join(map(str, operands))

    def condition(self, x):
        first, form = self.atom(x), self.random.randrange(12)
        if first is None or form > 5:
            return first
        second = self.atom(x) or "true"
        return [f"not ({first})", f"({first}) or ({second})", f"({first}) and ({second})",
                f"({first}) implies ({second})", f"({first}) == ({second})",
                f"not (({first}) and ({second}))"][form]


class Integer(Type):
    def literal(self):
        return str(self.random.randint(-2 if self.name[0] == "I" else 0, 6))

    def value(self):
        n = self.random.choice([-1, 127, 128, 256]) if self.module.errs() else int(self.literal())
        if self.name.endswith("64") and self.module.respells():
            return str(n)
        return float(n) if self.random.random() < 0.05 else n

    def atom(self, x):
        return self.random.choice([
            self.compare(x, self.literal()), self.compare(x, self.literal()),
            self.compare(x, f"{self.name}::max_value()"), f"{x} % {self.random.randint(1, 3)} == 0",
            f"{x} in [1, 2, 5]", f"{x} in 1..=4", f"{x} * 2 < 7", f"is_small({x} as Int64)",
            f"match {x} {{ 0 | 3 => false, 1..=2 => true, n => n > 4 }}"])


class Float(Type):
    def literal(self):
        return str(self.random.choice(FLOATS))

    def value(self):
        special = not self.module.strict and self.random.random() < 0.2
        return self.random.choice(["NaN", "Infinity", "-Infinity"] if special else FLOATS + [2])

    def atom(self, x):
        return self.random.choice([self.compare(x, self.literal())] * 4 + [
            f"{x}.is_finite()", f"not {x}.is_nan()", f"{x} < 1.0 / 0.0", f"{x}.abs() < 2.0"])


class Bool(Type):
    def literal(self):
        return self.random.choice(["true", "false"])

    def value(self):
        return self.literal() == "true"

    def atom(self, x):
        return self.random.choice([x, f"not {x}", f"{x} != true"])


class Char(Type):
    def value(self):
        return self.random.choice(TEXTS if self.module.errs() else "aé😀")

    def atom(self, x):
        return self.compare(x, "'é'")


class String(Type):
    def literal(self):
        return quoted(self.value())

    def value(self):
        return self.random.choice(TEXTS)

    def atom(self, x):
        limit = self.random.randint(0, 5)
        test = self.random.choice(["starts_with", "ends_with", "contains"])
        return self.random.choice([
            self.compare(f"{x}.len()", limit), self.compare(f"{x}.char_count()", limit),
            f"{x}.len() > {limit}",
            self.compare(x, self.literal()), f"{x}.{test}({self.literal()})", f"not {x}.is_empty()",
            f'{x}.matches(r"{self.random.choice(PATTERNS)}")', f"WORDS.contains({x})",
            f"{x}.matches({quoted(self.random.choice(PATTERNS))})"])


class Format(Type):
    def value(self):
        return FORMATS[self.name][self.random.random() < 0.2]

    def atom(self, x):
        return String(self.module, "String").atom(f"{x}.value")


class Duration(Type):
    def value(self):
        seconds = self.random.randint(0, 3)
        return f"{seconds}s" if self.module.respells() else {"ms": seconds * 1000}

    def atom(self, x):
        return self.compare(x, "Duration::seconds(2)")


class Json(Type):
    def value(self):
        return self.random.choice([None, 1.5, "a", [1, {}], {"a": None}])


class Option(Type):
    def __init__(self, module, inner):
        super().__init__(module, f"Option<{inner.name}>")
        self.inner = inner

    def literal(self):
        inner = self.inner.literal()
        return f"Some({inner})" if inner and self.random.random() < 0.7 else "None"

    def value(self):
        if self.random.random() < 0.3:
            return None
        inner = self.inner
        while isinstance(inner, Named):
            inner = inner.inner
        return {"Some": self.inner.value()} if isinstance(inner, Option) else self.inner.value()

    def atom(self, x):
        v = self.module.fresh("v")
        body, other = self.inner.condition(v) or "true", self.inner.literal()
        return self.random.choice([
            f"forall {v} in {x}: {body}", f"forall {v} in {x}: {body}",
            f"exists {v} in {x}: {body}", f"{x}.is_some()", f"{x}.is_none()",
            f"match {x} {{ Some({v}) => {body}, None => true }}",
            other and self.inner.atom(f"{x}.unwrap_or({other})"),
            other and f"{x} != Some({other})"])


class Sequence(Type):
    def __init__(self, module, word, item):
        super().__init__(module, f"{word}<{item.name}>")
        self.item, self.is_list = item, word == "List"

    def literal(self):
        return f"[{self.item.literal() or ''}]" if self.is_list else None

    def value(self):
        return [self.item.value() for _ in range(self.random.choice([0, 1, 1, 2, 3]))]

    def atom(self, x):
        v, w = self.module.fresh("v"), self.module.fresh("w")
        body, item = self.item.condition(v) or "true", self.item.literal()
        is_key = self.is_list and isinstance(self.item, (Integer, String))
        return self.random.choice([
            f"forall {v} in {x}: {body}", f"{x}.all(|{v}| {body})", f"exists {v} in {x}: {body}",
            self.compare(f"{x}.len()", self.random.randint(0, 2)), item and f"{x}.contains({item})",
            f"{x}.to_set().len() == {x}.len()" if is_key else f"not {x}.is_empty()",
            f"{x}.filter(|{v}| {body}).len() < 2", f"{x}.find(|{v}| {body}).is_none()",
            f"forall {v} in {x}: exists {w} in {x}: ({body}) != ({self.item.atom(w) or 'true'})",
            f"forall {w} in {x}.find(|{v}| {body}): {self.item.atom(w) or 'true'}"])


class Map(Type):
    def __init__(self, module, key, item):
        super().__init__(module, f"Map<{key.name}, {item.name}>")
        self.key, self.item = key, item

    def value(self):
        entries = {self.key.value(): self.item.value() for _ in range(self.random.randint(0, 2))}
        if isinstance(self.key, Bool):
            return [list(entry) for entry in entries.items()]
        return {k if isinstance(k, str) else str(int(k)): v for k, v in entries.items()}

    def atom(self, x):
        k, v = self.module.fresh("k"), self.module.fresh("v")
        keys, values = self.key.condition(k) or "true", self.item.condition(v) or "true"
        key = self.key.literal()
        return self.random.choice([
            f"{x}.keys().all(|{k}| {keys})", f"forall {v} in {x}.values(): {values}",
            f"forall ({k}, {v}) in {x}: ({keys}) {self.random.choice(['and', 'or'])} ({values})",
            f"{x}.values().any(|{v}| {values})", key and f"{x}.contains_key({key})",
            self.compare(f"{x}.len()", 1)])


class Tuple(Type):
    def __init__(self, module, items):
        super().__init__(module, f"({items[0].name}, {items[1].name})")
        self.items = items

    def value(self):
        return [item.value() for item in self.items]

    def atom(self, x):
        index = self.random.randrange(2)
        return self.items[index].atom(f"({x}.{index})")


class Named(Type):
    def __init__(self, module, inner):
        super().__init__(module, module.fresh("Named"))
        self.inner, self.value = inner, inner.value
        rule = inner.condition("value")
        module.declare(f"type {self.name} = {inner.name}" + (f" where {rule}" if rule else ""))

    def atom(self, x):
        return self.inner.atom(f"{x}.value")


class Matching(Type):
    """The keys of a rest map that has another one after it."""

    def __init__(self, module, pattern):
        super().__init__(module, module.fresh("Key"))
        self.texts = [text for text in TEXTS if re.search(pattern, text)]
        module.declare(f"type {self.name} = String where value.matches({quoted(pattern)})")

    def value(self):
        return self.random.choice(self.texts)


class Gene(Type):
    def __init__(self, module, depth):
        super().__init__(module, module.fresh("Gene"))
        options = [option for option in ("open", "omit_none", 'case = "kebab"')
                   if self.random.random() < 0.4]
        self.fields, self.keys, self.rests, lines = {}, {}, [], []
        for _ in range(self.random.randint(1, 3)):
            lines.append(self.add_field(depth, 'case = "kebab"' in options))
        if "open" not in options and self.random.random() < 0.3:
            patterns = self.random.sample(PATTERNS, self.random.choice([0, 0, 1, 2]))
            for key in [*(Matching(module, pattern) for pattern in patterns), module.text_key()]:
                name, rest = module.fresh("rest"), Map(module, key, module.type(0))
                self.rests.append(rest)
                lines.append(f"@json(rest) has {name}: {rest.name}" + self.where(rest, name))
        rule = self.condition("this") if self.random.random() < 0.5 else None
        lines += [f"constraint whole {{ {rule} }}"] if rule else []
        module.declare(attribute(options) + f"gene {self.name} {{\n" + "\n".join(lines) + "\n}")

    def where(self, field, name):
        rule = field.condition(name) if self.random.random() < 0.5 else None
        return f" where {rule}" if rule else ""

    def add_field(self, depth, is_kebab):
        name, field = self.module.fresh("field_n"), self.module.type(depth - 1)
        renamed = self.random.random() < 0.2
        self.fields[name] = field
        self.keys[name] = f"${name}/é" if renamed else name.replace("_", "-") if is_kebab else name
        default = field.literal() if self.random.random() < 0.4 else None
        return (attribute([quoted(self.keys[name])] * renamed) + f"has {name}: {field.name}" +
                (f" = {default}" if default else "") + self.where(field, name))

    def value(self):
        members = {self.keys[name]: self.module.value(field) for name, field in self.fields.items()
                   if self.random.random() > (0.02 if self.module.strict else 0.15)}
        for rest in self.rests:
            members.update(rest.value())
        return members | {"extra": 1} if not self.rests and self.module.errs() else members

    def atom(self, x):
        name, field = self.random.choice(list(self.fields.items()))
        return field.atom(f"{x}.{name}")


class Enum(Type):
    """`cases` maps each variant to its payload: None, a Type, or a dict with one named field."""

    def __init__(self, module, depth, form):
        super().__init__(module, module.fresh("Enum"))
        self.form, self.is_lower = form, self.random.random() < 0.5
        self.cases = {module.fresh("Case"): self.payload(depth)
                      for _ in range(self.random.randint(2, 3))}
        options = {"tag": ['tag = "kind"'], "untagged": ["untagged"]}.get(form, [])
        options += ['case = "lower"'] * self.is_lower
        has_fields = any(isinstance(payload, dict) for payload in self.cases.values())
        options += ["open"] * (has_fields and self.random.random() < 0.3)
        variants = ", ".join(self.variant(name, lambda t: t.name) for name in self.cases)
        rule = self.atom("this") if self.random.random() < 0.3 else None
        module.declare(attribute(options) + f"gene {self.name} {{\ntype: enum {{ {variants} }}\n" +
                       (f"constraint whole {{ {rule} }}\n}}" if rule else "}"))

    def payload(self, depth):
        choice = 0 if self.form == "plain" else self.random.randrange(4)
        if choice < 2:
            return {"x": self.module.type(depth - 1)} if choice else None
        return Gene(self.module, depth - 1) if self.form == "tag" else self.module.type(depth - 1)

    def variant(self, name, spell):
        payload = self.cases[name]
        if isinstance(payload, dict):
            return f"{name} {{ x: {spell(payload['x'])} }}"
        return f"{name}({spell(payload)})" if payload else name

    def value(self):
        name, payload = self.random.choice(list(self.cases.items()))
        name = name.lower() if self.is_lower != self.module.errs() else name
        is_named = isinstance(payload, dict)
        value = {"x": payload["x"].value()} if is_named else payload and payload.value()
        if self.form == "tag":
            return {**(value or {}), "kind": name}
        return name if not payload else value if self.form == "untagged" else {name: value}

    def atom(self, x):
        arms, v = [], self.module.fresh("v")
        for name, payload in self.cases.items():
            inner = payload["x"] if isinstance(payload, dict) else payload
            result = inner and inner.condition(v) or self.random.choice(["true", "true", "false"])
            arms.append(f"{self.name}::{self.variant(name, lambda _: v)} => {result}")
        return f"match {x} {{ {', '.join(arms)} }}"


def attribute(options):
    return f"@json({', '.join(options)}) " if options else ""


class Module:
    """With `strict`, uses only the types that a strict schema can describe."""

    def __init__(self, random, strict):
        self.random, self.strict, self.count, self.respelled = random, strict, 0, False
        self.source = ("module m\nuse formats.*\n" 'const WORDS: List<String> = ["a", "é", "ab"]\n'
                       "fun is_small(n: Int64) -> Bool { if n < 0 { return false }\nn < 4 }\n")

    def fresh(self, prefix):
        self.count += 1
        return f"{prefix}{self.count}"

    def declare(self, text):
        self.source += text + "\n"

    def errs(self):
        return self.random.random() < 0.06

    def respells(self):
        """Whether to write a number or a time as a string, on which schemas check no constraint."""
        respells = self.random.random() < 0.15
        self.respelled |= respells
        return respells

    def value(self, of):
        return self.random.choice([None, 1, "a", [], {}, True]) if self.errs() else of.value()

    def text_key(self):
        text = String(self, "String")
        return text if self.random.random() < 0.6 else Named(self, text)

    def key(self):
        return self.random.choice([self.text_key, self.text_key, lambda: Integer(self, "UInt8"),
                                   lambda: Bool(self, "Bool"), lambda: Enum(self, 0, "plain")])()

    def scalar(self):
        choice = self.random.choice
        return choice([Integer(self, choice(["UInt8", "Int8", "Int32", "UInt64", "Int64"]))] * 4 +
                      [String(self, "String")] * 4 +
                      [Float(self, choice(["Float32", "Float64"]))] * 2 +
                      [Bool(self, "Bool"), Char(self, "Char"), Duration(self, "Duration"),
                       Format(self, choice(list(FORMATS)))])

    def type(self, depth):
        if depth <= 0 or self.random.random() < 0.25:
            return self.scalar()
        form = self.random.choice(["plain", "external", "tag", "untagged"])
        makers = [lambda: Option(self, self.type(depth - 1))] * 2 + [
            lambda: Sequence(self, "List", self.type(depth - 1)),
            lambda: Named(self, self.type(depth - 1)), lambda: Gene(self, depth),
            lambda: Enum(self, depth, form)] * 2
        loose = [lambda: Sequence(self, "Set", self.key()), lambda: Json(self, "Json"),
                 lambda: Map(self, self.key(), self.type(depth - 1)),
                 lambda: Tuple(self, [self.type(depth - 1), self.scalar()])]
        return self.random.choice(makers if self.strict else makers + loose)()
