"""Random modules about the state of systems. Their methods change the state in every way
(places.py), and constraints and laws watch it (laws.py). Each system gets many calls."""

from . import kinds, laws
from .declarations import Declarations, System
from .generator import Generator
from .kinds import STRING, U64, Gene, is_form, list_of, map_of, option_of, set_of
from .maker import LAWS, Function, Unfit, Variable
from .places import MANY_KEYS, behind
from .tree import Block, Expr, Node, Rows, Stmt


class StateSystem(System):
    """A system with two numbers in its state that its laws depend on. Every call sets `mood`, and
    laws hold only for some values of it. Few calls set `season`, so that laws that depend on it are
    checked because of other changes."""

    def __init__(self, g):
        super().__init__(g.name("S"))
        self.type = Gene(self.name, "system")
        self.type.extras["system"] = self
        self.mood, self.season = f"this.{g.name('g')}", f"this.{g.name('g')}"
        self.state = []   # Variable
        self.settle = g.name("f")  # a method that updates `kept`
        self.kept = f"this.{g.name('g')}"


class StateGenerator(Generator):
    CONSTRAINED = 0.9

    def __init__(self, rng):
        super().__init__(rng)
        for name, times in (("change_somewhere", 25), ("demand", 3), ("return_early", 2)):
            self.scales[name] *= times
        self.palette = [U64, STRING, self.pick(kinds.SCALARS), list_of(U64), map_of(U64, U64),
                        self.pick((set_of(U64), set_of(STRING), map_of(STRING, U64)))]

    def limit(self, wide, narrow):
        """Allows most containers to become large now and then."""
        return super().limit(500 if wide == self.SHORT else wide, narrow)

    def gene(self):
        """Makes a gene. Later genes may contain it in every kind of container."""
        if self.chance(0.7):
            self.counting_gene()
        else:
            super().gene()
        t = self.genes[-1]
        self.palette += [t, list_of(t), map_of(self.key_type(), t), self.pick((
            map_of(self.key_type(), list_of(t)), option_of(t), kinds.tuple_of(t, U64)))]
        if kinds.is_key(t):
            self.palette += [set_of(t), map_of(t, self.type(1, kinds.has_json))]

    def counting_gene(self):
        """A record whose constraints can be broken by a single number, which may be deep inside
        it."""
        t = Gene(self.name("G"), "record")
        number = self.pick((U64, U64, kinds.I32, kinds.U8))
        t.fields.append((self.name("g"), number))
        t.fields.extend((self.name("g"), self.type(2, kinds.has_json))
                        for _ in range(self.rng.randint(0, 3)))
        fields = [Variable(f"this.{name}", p) for name, p in t.fields]
        rows = [Stmt(f"constraint {self.name('c')} ", Block([
            Stmt(f"{fields[0].name} <= {number.usual[1]}")]))]
        with self.inner(*fields, pure=True):
            for make in self.rng.sample(laws.OF_ONE_STATE, 2):
                self.budget = 8
                try:
                    held = make(self, fields)
                except Unfit:
                    continue
                rest = f" or {fields[0].name} % {self.rng.randint(2, 9)} != 1)"
                rows.append(Stmt(f"constraint {self.name('c')} ", Block([Stmt("(", held, rest)])))
        self.genes.append(t)
        self.declare(Stmt(f"gene {t} ", Block([Stmt(f"has {n}: {p}") for n, p in t.fields] + rows)))

    # ---- systems ----

    def system(self):
        s = StateSystem(self)
        types = [self.type(2, kinds.has_json) for _ in range(self.rng.randint(2, 5))]
        for inner in self.systems:
            types += self.rng.sample([inner.type, map_of(U64, inner.type)], self.rng.randint(0, 2))
        s.state = [Variable(f"this.{self.name('g')}", t, mutable=True, owned=True) for t in types]
        measure = self.measured(s)
        shown = Function(self.name("f"), [], None)
        methods = [self.growth(s), *[self.state_method(s) for _ in range(self.rng.randint(3, 6))]]
        self.own_methods = []
        names = [f"{v.name[5:]}: {v.type}" for v in s.state]
        self.declare(Stmt(f"system {s.name} ", Block([
            *[Stmt(f"state {row}") for row in names],
            *[Stmt(f"state {x[5:]}: UInt64") for x in (s.mood, s.season, s.kept)],
            self.state_constructor(s), *methods, self.all_state(s, shown),
            Stmt(f"fun {s.settle}() ", Block([Stmt(f"{s.kept} = ", measure)])),
            Stmt(f"law {self.name('c')} ", Block([Expr(kinds.BOOL, f"{s.kept} == ", measure)])),
            *self.state_laws(s)])))
        self.systems.append(s)
        self.calls.append([*((f"{s.name}.{f.prefix}", f.params)
                             for f in (s.maker, *s.methods, *s.methods, shown)),
                           self.local_caller(s, shown)])

    def local_caller(self, s, shown):
        """Declares a function that calls every method on a system in a local variable, whose laws
        are checked differently from those of a stored system. Returns its name and parameters."""
        name, system, params = self.name("f"), self.name("v"), []

        def call(f):
            given = [Variable(self.name("v"), t) for t in f.params]
            params.extend(given)
            return f"{f.prefix}({', '.join(v.name for v in given)})"

        made = Stmt(f"let mut {system} = {s.name}::{call(s.maker)}")
        calls = [Stmt(f"let _ = {system}.{call(f)}") for f in s.methods]
        state = kinds.tuple_of(*[v.type for v in s.state])
        self.declare(Stmt(f"fun {name}({self.named(params)}) -> {state} ", Block([
            made, Stmt("for _ in 0..2 ", Block(calls)),
            Expr(state, f"{system}.{shown.prefix}()")])))
        return name, [v.type for v in params]

    def measured(self, s):
        """A number that depends on the state. Both a method and a law compute it."""
        with self.inner(*s.state, pure=True):
            for _ in range(5):
                try:
                    return laws.measure(self, s.state)
                except Unfit:
                    continue
        return Expr(U64, "0")

    def state_constructor(self, s):
        """The constructor. It calls `settle`, so that the laws are true for a new system."""
        params, v = self.parameters(self.rng.randint(0, 2)), self.name("v")
        s.maker = Function(self.name("f"), [p.type for p in params], None)
        self.budget = 12
        with self.inner(*params, pure=True, answer=None):
            fields = [Stmt(f"{x.name[5:]}: ", self.expr(x.type, 2)) for x in s.state]
        fields += [Stmt(f"{x[5:]}: 0") for x in (s.mood, s.season, s.kept)]
        made = Node(f"{s.name} {{ ", Rows("inline", fields), " }")
        return Stmt(f"provides {s.maker.prefix}({self.named(params)}) -> Self ",
                    Block([Stmt(f"let mut {v} = ", made), Stmt(f"{v}.{s.settle}()"), Stmt(v)]))

    def state_method(self, s):
        atomic = self.chance(0.35)
        mood = Variable(self.name("v"), U64)
        params = [mood, *self.parameters(self.rng.randint(0, 2))]
        result = (kinds.result_of(self.type(0, kinds.has_json), kinds.ERROR) if atomic
                  else self.result_type())
        f = Function(self.name("f"), [p.type for p in params], result)
        self.own_methods, self.budget = list(s.methods), 30
        with self.inner(*s.state, *params, answer=result):
            seldom = Stmt(f"if {mood.name} % 9 == 0 ", Block([Stmt(f"{s.season} = {mood.name}")]))
            body = self.body(result, 5, before=[Stmt(f"{s.mood} = {mood.name}"), seldom],
                             after=[Stmt(f"this.{s.settle}()")])
        s.methods.append(f)
        return Stmt(f"{'atomic fun' if atomic else 'fun'} {f.prefix}({self.named(params)}) -> "
                    f"{result} ", body)

    def growth(self, s):
        """A method that makes some containers larger than one block of memory."""
        f, mood, i = Function(self.name("f"), [U64], U64), self.name("v"), self.name("v")
        rows = []
        with self.inner(*s.state):
            found = [p for p in behind(s.state) if kinds.is_form(p.type, "List", "Map", "Set")]
            for p in self.rng.sample(found, min(len(found), 2)):
                t, self.budget = p.type, 8
                key = MANY_KEYS.get(t.elem if t.form == "Set" else t.key, "").format(i)
                if t.form == "List":
                    rows.append(Stmt(f"{p.text}.push(", self.quiet(t.elem), ")"))
                elif key:
                    more = [", ", self.quiet(t.elem)] if t.form == "Map" else []
                    rows.append(Stmt(f"{p.text}.insert({key}", *more, ")"))
        s.methods.append(f)
        head = f"for {i} in 0..{self.pick((70, 150, 300))} "
        return Stmt(f"fun {f.prefix}({mood}: UInt64) -> UInt64 ", Block([
            Stmt(f"{s.mood} = {mood}"), Stmt(head, Block(rows)), Stmt(f"this.{s.settle}()"),
            Expr(U64, s.kept)]))

    def all_state(self, s, shown):
        """A method that returns the whole state. Without it, executors compare only a hash of the
        state."""
        t = kinds.tuple_of(*[v.type for v in s.state])
        value = Expr(t, "(", Rows("inline", [Expr(v.type, v.name) for v in s.state]), ")")
        return Stmt(f"fun {shown.prefix}() -> {t} ", Block([value]))

    def state_laws(self, s):
        """Makes laws that are true for most values of `mood`, whatever the rest of the state is."""
        rows = []
        for _ in range(self.rng.randint(1, 4)):
            self.budget = 12
            rest = f" or {s.mood} % {self.rng.randint(2, 9)} != 1)"
            if self.chance(0.4):
                rows.append(self.law_of_values(s, rest))
                continue
            with self.inner(*s.state, pure=True):
                held = self.draw(LAWS, s.state)
            if held:
                rows.append(Stmt(f"law {self.name('c')} ", Block([Stmt("(", held, rest)])))
        return rows

    def law_of_values(self, s, rest):
        """A law with a parameter. Its condition uses the whole state, the value alone, or the map
        entry of which the value is the key."""
        if self.chance(0.3):
            t = self.pick(p for v in s.state for p in (v.type, *v.type.parts) if kinds.has_json(p))
            return self.law((Variable(self.name("v"), t),), s.state, rest)
        rest = f" or {s.season} % {self.rng.randint(2, 5)} != 1)"
        maps = [p for p in behind(s.state) if is_form(p.type, "Map", "Set")]
        if not maps or self.chance(0.4):
            t = self.pick(p for v in s.state for p in (v.type, *v.type.parts) if kinds.has_json(p))
            return self.law((Variable(self.name("v"), t),), (), rest)
        m = self.pick(maps)
        if m.type.form == "Set":
            v = Variable(self.name("v"), m.type.elem)
            found = Expr(kinds.BOOL, f"{m.text}.contains({v.name})")
        else:
            v, x = Variable(self.name("v"), m.type.key), Variable(self.name("v"), m.type.elem)
            found = Expr(kinds.BOOL, f"{m.text}.get({v.name}).map(|{x.name}| ",
                         self.quiet(kinds.BOOL, x), f").unwrap_or({self.pick(('true', 'false'))})")
        return Stmt(f"law {self.name('c')}({self.named([v])}) ", Block([Stmt("(", found, rest)]))

    # ---- the whole module ----

    plan = ((gene, (0, 1, 2, 2)), (Declarations.changer, (1, 2, 1)), (system, (0, 2, 1)))

    def make(self, name):
        m = super().make(name)
        m.methods_each = 20, 100
        return m
