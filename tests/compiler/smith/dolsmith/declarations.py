"""Makers of declarations: genes, constants, functions, generic declarations, traits and systems."""

from . import kinds
from .kinds import BOOL, ERROR, I64, STRING, U64, Gene, Int, Opaque, is_form, option_of, result_of
from .maker import STATEMENTS, Function, Maker, Variable
from .tree import Block, Expr, Module, Node, Rows, Stmt

WORLD = "use world.*\n"


class System:
    def __init__(self, name):
        self.name = name
        self.maker = None
        self.methods = []


class Declarations(Maker):
    def __init__(self, rng):
        super().__init__(rng)
        self.top = self.scope
        self.generics = []     # callables (gen, type) -> Expr
        self.changers = []     # functions whose first parameter is `mut`
        self.systems = []
        self.own_methods = []
        self.uses_world = False    # whether the host functions of world.dol are used
        self.uses_module = False   # whether any other declaration of world.dol is used
        self.calls = []        # groups of (function, parameter types) to be called together

    def declare(self, node):
        self.declarations.append(node)

    def kept(self, t):
        """An integer for storage: it stays within the usual range of t."""
        e = self.expr(t, known=False)
        lo, hi = t.usual
        if lo <= e.lo and e.hi <= hi:
            return e
        if self.chance(0.5):
            return Expr(t, "(", e, f").clamp({lo if lo >= 0 else f'({lo})'}, {hi})", range=(lo, hi))
        return Expr(t, "(", e, f" % {min(hi, 100)})", range=(lo, min(hi, 100)))

    # ---- bodies ----

    def statements(self, most):
        """Makes statements in a scope of their own."""
        rows = []
        with self.inner():
            for _ in range(self.rng.randint(1, most)):
                rows += self.statement()
        return rows

    def statement(self):
        if self.budget <= 0:
            return []
        outer, self.depth = getattr(self, "depth", 3), 3
        made = self.draw(STATEMENTS, None) or []
        self.depth = outer
        return made

    def body(self, result, most, before=(), after=()):
        """Makes a block of statements followed by a value."""
        rows = list(before)
        with self.inner():
            for _ in range(self.rng.randint(0, most)):
                rows += self.statement()
            rows += after
            rows.append(self.expr(result, 3))
        return Block(rows)

    def parameters(self, n, test=kinds.has_json):
        return [Variable(self.name("v"), self.type(2, test)) for _ in range(n)]

    @staticmethod
    def named(variables):
        return ", ".join(f"{v.name}: {v.type}" for v in variables)

    def result_type(self):
        pick = self.rng.random()
        part = self.type(1, kinds.has_json)
        if pick < 0.2:
            return option_of(part)
        return result_of(part, ERROR) if pick < 0.4 else self.type(2, kinds.has_json)

    # ---- genes ----

    def gene(self):
        make = self.pick((self.record_gene, self.record_gene, self.enum_gene, self.named_gene))
        make()
        self.palette += [t for t in self.genes[-2:] if kinds.is_recursive(t)]

    def record_gene(self):
        t = Gene(self.name("G"), "record")
        rows = []
        for _ in range(self.rng.randint(1, 4)):
            name, p = self.name("g"), self.type(1, kinds.has_json)
            t.fields.append((name, p))
            tail = []
            if self.chance(self.CONSTRAINED / 3) and isinstance(p, Int):
                tail = [f" where {name} <= {p.usual[1]}"]
            elif self.chance(0.15):
                tail = [" = ", self.literal(p, True) or self.source(p)]
            optional = "" if tail else self.json_optional(t, name, p)
            rows.append(Stmt(f"{optional}{self.json_name(t, name)}has {name}: {p}", *tail))
        if self.chance(self.RECURSIVE):
            name, (p, link) = self.name("g"), self.link(t)
            t.fields.append((name, p := option_of(p)))
            t.extras["link"] = f"{t} {{ {name}: Some({link}), .. }}"
            rows.append(Stmt(f"{self.json_optional(t, name, p)}has {name}: {p}"))
        options = [o for o in ("open", "omit_none") if self.chance(self.FOREIGN)]
        if "open" not in options and self.chance(self.FOREIGN):
            keys = [(STRING, range(99))]  # with the lengths of the keys that a reader puts there
            if self.chance(0.5):
                short = Gene(self.name("G"), "named")
                object.__setattr__(short, "inner", STRING)
                self.declare(Stmt(f"type {short} = String where value.char_count() < 3"))
                keys = [(short, range(3)), (STRING, range(3, 99))]
            for key, lengths in keys:
                name, p = self.name("g"), kinds.map_of(key, self.type(0, kinds.has_json))
                t.fields.append((name, p))
                t.json.setdefault("rest", []).append((name, lengths))
                rows.append(Stmt(f"@json(rest) has {name}: {p}"))
        with self.inner(*[Variable(f"this.{n}", p) for n, p in t.fields], pure=True):
            if self.chance(self.CONSTRAINED):
                rows.append(Stmt(f"constraint {self.name('c')} ", Block([self.condition(t)])))
            for _ in range(self.rng.randint(0, 2)):
                rows.append(self.gene_method(t))
            if self.chance(0.2):
                rows.append(self.gene_operator(t))
        self.genes.append(t)
        attribute = f"@json({', '.join(options)}) " if options else ""
        self.declare(Stmt(f"{attribute}gene {t} ", Block(rows)))
        if self.chance(0.4):
            self.extension(t)

    RECURSIVE = 0.3  # the probability that a gene contains itself

    def link(self, t):
        """A type that contains t without a collection, and a pattern for it with `@` for the t."""
        other, how = self.type(0, kinds.has_json), self.rng.random()
        if how < 0.55:
            return t, "@"
        if how < 0.7:
            return kinds.tuple_of(other, t), "(_, @)"
        if how < 0.8:
            return option_of(t), "Some(@)"
        # This gene stays out of `genes`, or a constraint of t could construct a t without end.
        between = Gene(self.name("G"), "record")
        between.fields.extend([(self.name("g"), other), (self.name("g"), t)])
        self.declare(Stmt(f"gene {between} ",
                          Block([Stmt(f"has {n}: {p}") for n, p in between.fields])))
        return between, f"{between} {{ {between.fields[1][0]}: @, .. }}"

    FOREIGN = 0.2  # the probability of each use of `@json`

    def json_name(self, t, name):
        """An attribute that renames a member of `t`, or an empty string."""
        if not self.chance(self.FOREIGN):
            return ""
        t.renamed[name] = self.pick(("$", "é-", "a/~")) + str(len(t.renamed))
        return f'@json("{t.renamed[name]}") '

    def json_optional(self, t, name, p):
        if not is_form(p, "Option") or not self.chance(2 * self.FOREIGN):
            return ""
        t.json.setdefault("optional", []).append((name, p))
        return "@json(optional) "

    def json_tagging(self, t):
        """An attribute that changes how the enumeration `t` is tagged, or an empty string."""
        payloads = [(name, payload) for name, payload in t.cases if payload]
        if self.chance(2 * self.FOREIGN) and all(p[0][0] for _, p in payloads):
            t.json["tag"] = "kind"
            return '@json(tag = "kind") '
        if self.chance(2 * self.FOREIGN) and not any(name in t.renamed for name, _ in payloads):
            t.json["untagged"] = True
            return "@json(untagged) "
        return ""

    def extension(self, base):
        """A gene with the fields and constraints of another, and one more field. A projection
        has only some of the fields, or has them as Options, and inherits no methods."""
        t = Gene(self.name("G"), "record")
        name, p = self.name("g"), self.type(1, kinds.has_json)
        fields, head = base.fields, ""
        t.extras["extends"] = base
        t.json.update(base.json)
        t.renamed.update(base.renamed)
        if "rest" not in t.json and len(fields) > 1 and self.chance(0.5):
            fields = [f for f in fields if self.chance(0.5)][:len(fields) - 1] or fields[:1]
            word = self.pick(("pick", "omit"))
            listed = [f[0] for f in base.fields if (f in fields) == (word == "pick")]
            head = f"#[{word}({', '.join(listed)})] "
        t.json["optional"] = [f for f in t.json.get("optional", ()) if f in fields]
        if "rest" not in t.json and self.chance(0.3):
            t.json["optional"] = fields = [(n, option_of(u)) for n, u in fields]
            head += "#[partial] "
        t.fields.extend([*fields, (name, p)])
        t.methods.extend([] if head else base.methods)
        self.genes.append(t)
        self.declare(Stmt(f"{head}gene {t} extends {base} ", Block([Stmt(f"has {name}: {p}")])))

    CONSTRAINED = 0.4  # the probability that a gene has a constraint
    SHORT = 20  # the usual limit for the length of texts and lists

    def condition(self, t):
        """A condition that is true for most values. Sometimes it is stricter, so that some inputs
        break it."""
        parts = []
        for name, p in t.fields:
            if isinstance(p, Int):
                parts.append(Expr(BOOL, f"this.{name} <= {self.limit(p.usual[1], 12)}"))
            elif is_form(p, "List") or p is STRING:
                parts.append(Expr(BOOL, f"this.{name}.len() <= {self.limit(self.SHORT, 2)}"))
        self.depth, self.budget = 2, self.budget + 4
        rest = " or true)" if self.chance(0.8) else ")"
        parts.append(Expr(BOOL, "(", self.expr(BOOL, 2), " or ", self.expr(BOOL, 2), rest))
        return Expr(BOOL, Node(*[x for p in parts for x in (" and ", p)][1:]))

    def limit(self, wide, narrow):
        return narrow if self.chance(0.15) else wide

    def gene_method(self, t):
        params, result = self.parameters(self.rng.randint(0, 1)), self.type(1, kinds.has_json)
        f = Function(self.name("f"), [p.type for p in params], result)
        with self.inner(*params, answer=result):
            body = self.body(result, 1)
        t.methods.append(f)
        return Stmt(f"fun {f.prefix}({self.named(params)}) -> {result} ", body)

    def gene_operator(self, t):
        other = Variable(self.name("v"), t)
        op = self.pick("+-*")
        with self.inner(other, *[Variable(f"{other.name}.{n}", p) for n, p in t.fields]):
            made = self.record(t, 2)
        t.extras["operator"] = op
        return Stmt(f"fun operator {op}({other.name}: {t}) -> {t} ", Block([made]))

    def enum_gene(self):
        t = Gene(self.name("G"), "enum")
        rows = []
        bare = self.chance(0.3)
        count, numbered = self.rng.randint(2, 4), bare and self.chance(0.6)
        numbers = self.rng.sample((0, 1, 2, 5, 255, 256, 70000), count)
        for i in range(count):
            name, payload = self.name("E"), []
            if numbered:
                t.json.setdefault("numbers", {})[name] = numbers[i]
            elif not bare and i == count - 1 and self.chance(2 * self.RECURSIVE):
                # Only the last variant contains t, so that the others can end a value.
                (p, link), field = self.link(t), self.pick((None, self.name("g")))
                payload = [(field, p), (field and self.name("g"), self.pick((t, U64, STRING)))]
                t.extras["link"] = (f"{name} {{ {field}: {link}, .. }}" if field
                                    else f"{name}({link}, _)")
            elif not bare and self.chance(0.6):
                named = self.chance(0.5)
                payload = [(self.name("g") if named else None, self.type(1, kinds.has_json))
                           for _ in range(self.rng.randint(1, 2))]
                if self.chance(0.15):  # two fields of the same type
                    part = kinds.list_of(self.type(0, kinds.has_json))
                    payload = [(payload[0][0], part), (payload[0][0] and self.name("g"), part)]
            t.cases.append((name, payload))
            inner = ", ".join(f"{self.json_name(t, n)}{n}: {p}{self.where_clause(p, n)}" if n
                              else str(p) for n, p in payload)
            braces = "{  }" if payload and payload[0][0] else "()"
            head = f"{name} = {numbers[i]}" if numbered else self.json_name(t, name) + name
            rows.append(Stmt(head + (f"{braces[0]} {inner} {braces[-1]}" if payload else "")))
        self.genes.append(t)
        self.declare(Stmt(f"{'' if numbered else self.json_tagging(t)}gene {t} ",
                          Block([Stmt("type: enum ", Block(rows, "arms"))])))

    def named_gene(self):
        t = Gene(self.name("G"), "named")
        object.__setattr__(t, "inner", self.pick(kinds.SCALARS))
        self.genes.append(t)
        wrapped = f"{t.inner}{self.where_clause(t.inner)}"
        if self.chance(0.5):
            self.declare(Stmt(f"type {t} = {wrapped}"))
        else:
            self.declare(Stmt(f"gene {t} ", Block([Stmt(f"type: {wrapped}")])))

    def where_clause(self, inner, name="value"):
        """The `where` clause of a named type or a field of the type `inner`, or an empty string."""
        if not self.chance(self.CONSTRAINED):
            return ""
        if isinstance(inner, Int):
            return f" where {name} <= {self.limit(inner.usual[1], 12)}"
        if inner is STRING:
            return f" where {name}.char_count() <= {self.limit(self.SHORT, 2)}"
        return ""

    # ---- constants, functions ----

    def constant(self):
        t = self.type(2, kinds.has_json)
        name = self.name("K")
        with self.inner(pure=True, safe=True):
            value = self.expr(t, 2)
        self.declare(Stmt(f"const {name}: {t} = ", value))
        self.constants.append(Variable(name, t))

    def function(self):
        params, name = self.parameters(self.rng.randint(1, 3)), self.name("f")
        told, self.uses_world = self.uses_world, False
        if self.chance(0.5):
            body, result = self.gathered(params)
        else:
            result = self.result_type()
            with self.inner(*params, answer=result):
                body = self.body(result, 4)
        f = Function(name, [p.type for p in params], result, effects=self.effects_of(body))
        self.uses_world = self.uses_world or told
        self.functions.append(f)
        self.declare(Stmt(f"fun {name}({self.named(params)}) -> {result} ",
                          *self.contract(params, result), body))
        self.calls.append([(name, f.params)])

    def gathered(self, params):
        """Makes a body whose result consists of the variables that nothing has read."""
        rows = []
        with self.inner(*params) as scope:
            for _ in range(self.rng.randint(1, 4)):
                rows += self.statement()
            unread = [v for v in scope.variables if not v.reads and kinds.has_json(v.type)][-4:]
            if len(unread) > 1:
                result = kinds.tuple_of(*[v.type for v in unread])
                parts = [self.read(v) for v in unread]
                return Block([*rows, Expr(result, "(", Rows("inline", parts), ")")]), result
            result = unread[0].type if unread else self.result_type()
            return Block([*rows, self.expr(result, 3)]), result

    def effects_of(self, body):
        """Whether the body may call the host. Pure code avoids functions with effects."""
        text = body.text()
        return self.uses_world or any(f.effects and f"{f.prefix}(" in text for f in self.functions)

    def contract(self, params, result):
        """Makes conditions that usual arguments and results meet."""
        def small(name, t):
            most = self.limit(t.usual[1], 12) if isinstance(t, Int) else self.limit(12, 2)
            return f"{name}{'' if isinstance(t, Int) else '.len()'} <= {most}"

        def sized(t):
            return isinstance(t, Int) or is_form(t, "List", "Map", "Set") or t is STRING
        rows = [f"requires {small(p.name, p.type)}" for p in params if sized(p.type)][:1]
        if sized(result):
            rows.append(f"ensures {small('result', result)}")
        rows = [row for row in rows if self.chance(0.2)]
        return ["".join(f"\n    {row}" for row in rows) + "\n"] if rows else []

    def recursive(self):
        """A recursive function. Its first parameter limits the depth."""
        t = self.type(1, kinds.has_json)
        f = Function(self.name("f"), [kinds.FUEL, t], t)
        n, x = Variable(self.name("v"), U64), Variable(self.name("v"), t)
        with self.inner(n, x, pure=True):
            again = Expr(t, f"{f.prefix}({n.name} - 1, ", self.expr(t, 2), ")")
            with self.inner(Variable(self.name("v"), t)) as scope:
                v = scope.variables[0]
                deep = Block([Stmt(f"let {v.name}: {t} = ", again), self.expr(t, 2)])
            body = Expr(t, f"if ({n.name} == 0) ", Block([self.expr(t, 1)]), " else ", deep)
        self.functions.append(f)
        head = f"fun {f.prefix}({n.name}: UInt64, {x.name}: {t}) -> {t} "
        self.declare(Stmt(head, Block([body])))
        self.calls.append([(f.prefix, f.params)])

    def changer(self):
        """A function that changes its first argument."""
        records = [g for g in self.genes if g.form == "record"]
        t = self.pick([*records, kinds.list_of(self.type(1, kinds.has_json)),
                       kinds.map_of(self.key_type(), self.type(1, kinds.has_json))])
        restores = self.chance(0.3)  # this shows whether its second argument has changed, too
        more = [Variable(self.name("v"), t)] if restores else self.parameters(1)
        name, v = self.name("f"), Variable(self.name("v"), t, mutable=True, owned=True)
        with self.inner(v, *more):
            rows = self.statements(3)
        rows = rows or [Stmt(f"{v.name} = ", self.source(t))]
        if restores:
            rows.append(Stmt(f"{v.name} = {more[0].name}"))
        f = Function(name, [t, more[0].type], kinds.UNIT)
        kept = []
        if is_form(t, "List", "Map") and self.chance(0.4):
            kept = [f"\n    ensures {v.name}.len() <= old({v.name}.len()) + 3\n"]
        head = f"fun {name}(mut {v.name}: {t}, {self.named(more)}) "
        self.declare(Stmt(head, *kept, Block(rows)))
        self.changers.append(f)

    # ---- generic declarations ----

    def generic(self):
        self.pick((self.generic_function, self.generic_gene, self.bounded))()

    def generic_function(self):
        t = Opaque("T")
        name = self.name("f")
        maps = self.chance(0.5)
        a, b = Variable(self.name("v"), t), Variable(self.name("v"), t)
        f = Variable(self.name("v"), kinds.fun_of([t], t) if maps else kinds.list_of(t))
        with self.inner(a, b, f, pure=True):
            body = Block([self.expr(t, 3)])
        self.declare(Stmt(f"fun {name}<T>({self.named((a, b, f))}) -> T ", body))

        def use(g, want):
            more = kinds.fun_of([want], want) if maps else kinds.list_of(want)
            return Expr(want, f"{name}(", g.expr(want, known=False), ", ", g.expr(want), ", ",
                        g.expr(more), ")")
        self.generics.append(use)

    def generic_gene(self):
        t = Opaque("T")
        gene, field, more, method = (self.name(x) for x in "Gggf")
        with self.inner(Variable(f"this.{field}", t), Variable(f"this.{more}", kinds.list_of(t)),
                        pure=True):
            body = Block([self.expr(t, 3)])
            few = Expr(BOOL, f"this.{more}.len() <= {self.limit(self.SHORT, 2)} and (", self.expr(BOOL, 2), " or true)")
        rows = [Stmt(f"has {field}: T"), Stmt(f"has {more}: List<T>"), Stmt(f"fun {method}() -> T ", body)]
        if self.chance(self.CONSTRAINED * 2):
            rows.insert(2, Stmt(f"constraint {self.name('c')} ", Block([few])))
        self.declare(Stmt(f"gene {gene}<T> ", Block(rows)))

        def use(g, want):
            made = Expr(want, f"{gene} {{ {field}: ", g.expr(want, known=False), f", {more}: ",
                        g.expr(kinds.list_of(want)), " }")
            return Expr(want, "(", made, f").{method}()")
        self.generics.append(use)

    def bounded(self):
        """A trait, a gene that implements it, and a function for all types that do."""
        trait, gene, field, need, given, over = (self.name(x) for x in "TGgfff")
        t = self.pick((U64, I64, STRING))
        with self.inner(Variable(f"this.{need}()", t), pure=True):
            default = Block([self.expr(t, 2)])
        with self.inner(Variable(f"this.{field}", t), pure=True):
            own = Block([self.expr(t, 2)])
        x = self.name("v")
        with self.inner(Variable(f"{x}.{need}()", t), Variable(f"{x}.{given}()", t), pure=True):
            body = Block([self.expr(t, 3)])
        self.declare(Stmt(f"trait {trait} ", Block([
            Stmt(f"is {need}() -> {t}"), Stmt(f"is {given}() -> {t} ", default)])))
        self.declare(Stmt(f"gene {gene} ", Block([
            Stmt(f"has {field}: {t}"),
            Stmt(f"impl {trait} ", Block([Stmt(f"is {need}() -> {t} ", own)]))])))
        self.declare(Stmt(f"fun {over}<T: {trait}>({x}: T) -> {t} ", body))
        g = Gene(gene, "record")
        g.fields.append((field, t))
        g.methods.extend([Function(need, [], t), Function(given, [], t)])
        self.genes.append(g)
        self.functions.append(Function(over, [g], t))

    # ---- systems ----

    def system(self):
        s = System(self.name("S"))
        ticks = self.name("g")
        state = [Variable(f"this.{self.name('g')}", self.type(2, kinds.has_json), mutable=True,
                          owned=True)
                 for _ in range(self.rng.randint(1, 4))]
        rows = [Stmt(f"state {v.name[5:]}: {v.type}") for v in state]
        rows.append(Stmt(f"state {ticks}: UInt64"))
        rows.append(self.constructor(s, state, ticks))
        methods = []
        for _ in range(self.rng.randint(1, 3)):
            rows.append(self.system_method(s, state, ticks, methods))
        rows += self.laws(state, ticks)
        self.own_methods = []
        self.declare(Stmt(f"system {s.name} ", Block(rows)))
        self.systems.append(s)
        self.calls.append([(f"{s.name}.{s.maker.prefix}", s.maker.params)]
                          + [(f"{s.name}.{f.prefix}", f.params) for f in methods])

    def constructor(self, s, state, ticks):
        params = self.parameters(self.rng.randint(0, 2))
        s.maker = Function(self.name("f"), [p.type for p in params], None)
        with self.inner(*params, pure=True, answer=None):
            fields = [Stmt(f"{v.name[5:]}: ", self.kept(v.type) if isinstance(v.type, Int)
                           else self.expr(v.type, 2)) for v in state]
        fields.append(Stmt(f"{ticks}: 0"))
        made = Node(f"{s.name} {{ ", Rows("inline", fields), " }")
        return Stmt(f"provides {s.maker.prefix}({self.named(params)}) -> Self ", Block([made]))

    def system_method(self, s, state, ticks, methods):
        atomic = self.chance(0.25)
        params = self.parameters(self.rng.randint(0, 2))
        part = self.type(1, kinds.has_json)
        result = result_of(part, ERROR) if atomic else self.result_type()
        f = Function(self.name("f"), [p.type for p in params], result)
        self.own_methods = list(s.methods)
        with self.inner(*state, *params, answer=result):
            body = self.body(result, 5, before=[Stmt(f"this.{ticks} += 1")])
        s.methods.append(f)
        methods.append(f)
        word = "atomic fun" if atomic else "fun"
        return Stmt(f"{word} {f.prefix}({self.named(params)}) -> {result} ", body)

    def laws(self, state, ticks):
        """Makes laws. Some of them fail after a few calls, others when a certain value occurs."""
        rows = []
        if self.chance(0.4):
            rows.append(Stmt(f"law {self.name('c')} {{ old(this.{ticks}) <= this.{ticks} }}"))
        if self.chance(0.4):
            soon = f" or this.{ticks} < {self.rng.randint(1, 9)})"
            rows.append(self.law((), state, soon))
        if self.chance(0.3):
            v = self.pick(state)
            kept = f" or this.{ticks} < {self.rng.randint(2, 9)} or old({v.name}) == {v.name})"
            rows.append(self.law((), state, kept))
        if self.chance(0.4):
            bare = [g for g in self.genes if g.bare]
            t = self.pick([BOOL, *bare, *(p for v in state for p in (v.type, *v.type.parts)
                                   if kinds.has_json(p))])
            rows.append(self.law((Variable(self.name("v"), t),), state, " or "
                                 f"this.{ticks} < {self.rng.randint(1, 9)})"))
        return rows

    def law(self, params, state, rest):
        with self.inner(*state, *params, pure=True):
            held = Expr(BOOL, "(", self.expr(BOOL, 2), rest)
        head = f"({self.named(params)})" if params else ""
        return Stmt(f"law {self.name('c')}{head} ", Block([held]))

    # ---- replicated genes ----

    def replicated(self):
        """A gene with `@crdt` fields, and a function that merges two of its replicas."""
        t = Gene(self.name("G"), "record")
        rows = []
        for _ in range(self.rng.randint(1, 4)):
            strategy = self.pick(("immutable", "lww", "mv_register", "or_set", "pn_counter"))
            if strategy == "or_set":
                p = kinds.set_of(self.key_type())
            elif strategy == "pn_counter":
                p = self.pick(p for p in kinds.SCALARS if isinstance(p, Int))
            else:
                p = self.type(1, lambda p: kinds.has_json(p) and kinds.comparable(p))
            t.fields.append((self.name("g"), p))
            rows.append(Stmt(f"@crdt({strategy}) has {t.fields[-1][0]}: {p}"))
        self.declare(Stmt(f"gene {t} ", Block(rows)))
        params = [Variable(self.name("v"), t) for _ in range(3)]
        start, left, right = (p.name for p in params)
        name, a, b, time = self.name("f"), self.name("v"), self.name("v"), self.name("v")
        body = [f"let {time} = hybrid_clock.HybridTime {{ counter: {self.rng.randint(0, 2)} }}",
                f'let {a} = {t}Replica::from_value({start}, "a", {time})',
                f"let {b} = {self.pick((f'{a}.copy()', f'{t}Replica::default()'))}",
                f'{a}.assign({left}, "a", {time})',
                f'{a}.merge({b}.assign({right}, "{self.pick("ab")}", {time}))',
                f"{b}.merge({a})",
                f"({b}, {a}.to_value().ok())"]
        self.declare(Stmt(f"fun {name}({self.named(params)}) -> ({t}Replica, Option<{t}>) ",
                          Block([Stmt(row) for row in body])))
        self.calls.append([(name, [t, t, t])])

    # ---- the whole module ----

    # The weights for making none, one, two … of each kind.
    plan = ((gene, (2, 4, 2)), (constant, (3, 1)), (changer, (3, 1)), (generic, (3, 1)),
            (recursive, (4, 1)), (system, (3, 1)), (function, (0, 3, 3, 1)),
            (replicated, (7, 1)))

    def make(self, name):
        for make, weights in self.plan:
            for _ in range(self.rng.choices(range(len(weights)), weights)[0]):
                self.budget = 24
                self.depth = 0
                make(self)
        head = WORLD if self.uses_world or self.uses_module else ""
        if any("Decimal" in d.text() for d in self.declarations):
            head += "use decimal.Decimal\n"
        m = Module(name, head, self.declarations)
        m.calls = [[(f"{name}.{f}", params) for f, params in group] for group in self.calls]
        return m

