"""Makers of statements that change a part of a variable or of a system's state.

REACHES contains ways from a place to one of its parts, and CHANGES contains changes of a place.
Both are tables like those of maker.py, except that their tests are about places."""

from . import kinds
from .kinds import BOOL, STRING, U64, Gene, Int, Tuple, is_form, is_system
from .maker import CHANGES, REACHES, STATEMENTS, Unfit, Variable
from .tree import Block, Expr, Stmt

MOST_ELEMENTS = 300  # the greatest length of a growing container, since a value may contain many


class Place:
    """A place that can be changed. `text` is its expression. `root` is the variable that must not
    change while a `mut` name for one of its parts is in scope."""

    def __init__(self, text, type, root):
        self.text = text
        self.type = type
        self.root = root

    def part(self, text, type):
        return Place(self.text + text, type, self.root)


def reaches(weight, test, named=False):
    """Decorates a row of REACHES. `named` means that the row binds a `mut` name to the part. Only
    one such name can exist at a time."""
    def fits(g, place):
        return test(place.type) and not (named and g.scope.frozen)
    return REACHES.row(fits, weight)


def changes(weight, test=lambda t: True):
    def fits(g, place):
        return test(place.type)
    return CHANGES.row(fits, weight)


def form(*names):
    return lambda t: is_form(t, *names)


def gene(*forms):
    return lambda t: isinstance(t, Gene) and t.form in forms and not t.extern


def change(g, place, depth=4):
    """Makes statements that change the place or a part of it."""
    g.budget -= 1
    if g.budget < -20:
        raise Unfit
    if depth > 0 and g.chance(0.75):
        made = g.draw(REACHES, place, depth - 1)
        if made:
            return made
    made = g.draw(CHANGES, place)
    if not made:
        raise Unfit
    return made


def stored(g, t):
    return g.kept(t) if isinstance(t, Int) else g.expr(t)


def named(g, place, depth):
    """Returns a new name for the place, and statements that change the place through this name."""
    name = g.name("v")
    with g.inner(Variable(name, place.type, mutable=True, owned=True),
                 frozen=(*g.scope.frozen, place.root)):
        rows = change(g, Place(name, place.type, name), depth)
        if g.chance(0.2):
            rows += change(g, Place(name, place.type, name), 0)
    return name, rows


def only_if(condition, rows):
    return [Stmt("if ", Expr(BOOL, "(", condition, ")"), " ", Block(rows))]


def key(g, t, of=None):
    """A simple key, so that the same key occurs often. `of` is the text of a map or set that may
    contain it."""
    plain = g.literal(t, True) if g.chance(0.5) else None
    if of and g.chance(0.3):
        keys = f"{of}.keys()" if of[-1] != ")" else of
        return Expr(t, keys, f".get({g.rng.randint(0, 9)}).unwrap_or(", plain or g.quiet(t), ")")
    return plain or g.quiet(t)


# ---- ways into a place ----

@reaches(8, gene("record"))
def into_field(g, place, depth):
    name, t = g.pick(place.type.fields)
    return change(g, place.part(f".{name}", t), depth)


@reaches(5, lambda t: isinstance(t, Tuple))
def into_component(g, place, depth):
    i = g.rng.randrange(len(place.type.parts))
    return change(g, place.part(f".{i}", place.type.parts[i]), depth)


@reaches(8, form("List"))
def into_element(g, place, depth):
    """Changes an element, selected by index. Sometimes the index is out of range."""
    xs, t = place.text, place.type.elem
    how = g.rng.random()
    if how < 0.12:
        return change(g, place.part(f"[{g.rng.randint(0, 4)}]", t), depth)
    if how < 0.5:
        i = g.rng.randint(0, 3)
        return only_if(f"{xs}.len() > {i}", change(g, place.part(f"[{i}]", t), depth))
    if how < 0.75:
        return only_if(f"not {xs}.is_empty()",
                       change(g, place.part(f"[({xs}.len() - 1)]", t), depth))
    i = Variable(g.name("v"), U64, range=(0, 20))
    number = Stmt(f"let {i.name}: UInt64 = ", g.expr(U64), f" % {xs}.len()")
    with g.inner(i):
        return only_if(f"{xs}.len() > 0", [number, *change(g, place.part(f"[{i.name}]", t), depth)])


@reaches(3, form("List"))
def into_each_by_number(g, place, depth):
    if g.scope.loops > 1:
        raise Unfit
    i = Variable(g.name("v"), U64, range=(0, 20))
    with g.inner(i, loops=g.scope.loops + 1):
        rows = change(g, place.part(f"[{i.name}]", place.type.elem), depth)
    return [Stmt(f"for {i.name} in 0..{place.text}.len() ", Block(rows))]


@reaches(5, form("List"), named=True)
def into_named_element(g, place, depth):
    name, rows = named(g, place.part("[0]", place.type.elem), depth)
    found = g.pick(("first()", "get(0)", "get(2)", "get(70)"))
    return [Stmt(f"if let Some(mut {name}) = {place.text}.{found} ", Block(rows))]


@reaches(5, form("List", "Map"), named=True)
def into_each(g, place, depth):
    if g.scope.loops > 1:
        raise Unfit
    with g.inner(loops=g.scope.loops + 1):
        name, rows = named(g, place.part("", place.type.elem), depth)
        if g.chance(0.3):
            leave = Block([Stmt(g.pick(("break", "continue")))])
            rows.insert(g.rng.randint(0, len(rows)), Stmt("if ", g.head(BOOL), " ", leave))
    over = ".values_mut()" if place.type.form == "Map" else g.pick(("", "", ".iter_mut()"))
    return [Stmt(f"for mut {name} in {place.text}{over} ", Block(rows))]


@reaches(4, lambda t: True, named=True)
def by_name(g, place, depth):
    """Binds a `mut` name to the place itself."""
    name, rows = named(g, place, depth)
    return only_if("true", [Stmt(f"mut {name} = {place.text}"), *rows])


@reaches(9, form("Map"), named=True)
def into_named_value(g, place, depth):
    m, t = place.text, place.type
    k = key(g, t.key, m)
    fresh = g.quiet(t.elem)
    name, rows = named(g, place.part("", t.elem), depth)
    if g.chance(0.5):
        return [Stmt(f"if let Some(mut {name}) = {m}.get(", k, ") ", Block(rows))]
    found = (".get_or_create(", k, ", || ", fresh, ")")
    if g.chance(0.1):
        found = ".get(", k, ").unwrap()"
    return only_if("true", [Stmt(f"mut {name} = {m}", *found), *rows])


@reaches(6, form("Map"))
def into_value(g, place, depth):
    """Changes a value of a map without a name for it."""
    k = key(g, place.type.key).text()
    rows = change(g, place.part(f".get({k}).unwrap()", place.type.elem), depth)
    return rows if g.chance(0.1) else only_if(f"{place.text}.contains_key({k})", rows)


@reaches(6, form("Option", "Result"), named=True)
def into_option(g, place, depth):
    name, rows = named(g, place.part("", place.type.parts[0]), depth)
    case = "Some" if place.type.form == "Option" else "Ok"
    if case == "Some" and g.chance(0.4):
        nothing = g.pick((Block([]), Block(change(g, place, 0))))
        arms = [Stmt(f"Some(mut {name}) => ", Block(rows)), Stmt("None => ", nothing)]
        return [Stmt(f"match {place.text} ", Block(arms, "arms"))]
    return [Stmt(f"if let {case}(mut {name}) = {place.text} ", Block(rows))]


@reaches(2, form("Option"))
def into_option_without_name(g, place, depth):
    rows = change(g, place.part(".unwrap()", place.type.elem), depth)
    return rows if g.chance(0.1) else only_if(f"{place.text}.is_some()", rows)


@reaches(6, gene("enum"), named=True)
def into_payload(g, place, depth):
    case, payload = g.pick((c, p) for c, p in place.type.cases if p)
    at = g.rng.randrange(len(payload))
    field, t = payload[at]
    name, rows = named(g, place.part("", t), depth)
    if field:
        head = f"{case} {{ {field}: mut {name}, .. }}"
    else:
        parts = [f"mut {name}" if i == at else "_" for i in range(len(payload))]
        head = f"{case}({', '.join(parts)})"
    if len(payload) == 1 and field:
        head = head.replace(", ..", "")
    rows = [Stmt(head, " => ", Block(rows))]
    if len(place.type.cases) > 1:
        rows.append(Stmt("_ => ", Block([])))
    return [Stmt(f"match {place.text} ", Block(rows, "arms"))]


# ---- changes of a place ----

@changes(4, lambda t: not is_system(t))
def assigned(g, place):
    return [Stmt(f"{place.text} = ", stored(g, place.type))]


def others(g, t, place):
    """Other places of type t that can be changed here. They contain only names and fields."""
    return [p for p in all_places(g) if p.type == t and not p.text.startswith(place.text)
            and not place.text.startswith(p.text)]


def all_places(g):
    """All places that can be changed here and contain only names and fields."""
    return behind(g.changeable(whole=True))


def behind(variables, depth=3):
    found, level = [], [Place(v.name, v.type, v.name) for v in variables]
    for _ in range(depth):
        found += level
        level = [p.part(f".{name}", t) for p in level if gene("record")(p.type)
                 for name, t in p.type.fields]
    return found


@changes(4, lambda t: not is_system(t))
def taken_from_elsewhere(g, place):
    """Copies a value from another place. Afterwards one of the two may change."""
    other = g.pick(others(g, place.type, place))
    rows = [Stmt(f"{place.text} = {other.text}")]
    if g.chance(0.5):
        rows += change(g, g.pick((place, other)), 2)
    return rows


@changes(2, lambda t: not is_system(t))
def swapped_places(g, place):
    other, kept = g.pick(others(g, place.type, place)), g.name("v")
    return [Stmt(f"let {kept}: {place.type} = {place.text}"),
            Stmt(f"{place.text} = {other.text}"), Stmt(f"{other.text} = {kept}")]


@changes(4, lambda t: t.parts and not is_system(t))
def changed_copy(g, place):
    """Changes a copy, and sometimes also the original."""
    name = g.name("v")
    copy = Variable(name, place.type, mutable=True, owned=True)
    rows = [Stmt(f"let mut {name}: {place.type} = {place.text}.copy()")]
    with g.inner(copy):
        rows += change(g, Place(name, copy.type, name), 2)
        if g.chance(0.3):
            rows += change(g, place, 1)
        rows.append(Stmt(f"{place.text} = {name}") if g.chance(0.5) else Stmt(f"_ = {name}"))
    return only_if("true", rows)


@changes(12, kinds.is_recursive)
def nested_or_unnested(g, place):
    """Replaces a value by its own part, or the reverse. Source and target overlap in memory."""
    name = g.name("v")
    bound, row = g.pick(((name, f"{place.text} = {name}"),
                         (f"mut {name}", f"{name} = {name}_whole")))
    link = place.type.extras["link"].replace("@", bound)
    return [Stmt(f"let {name}_whole = {place.text}"),
            Stmt(f"if let {link} = {place.text} ", Block([Stmt(row)]))]


@changes(8, kinds.is_number)
def counted(g, place):
    t = place.type
    if isinstance(t, Int) and g.chance(0.8):
        op, n = g.pick((("+", 9), ("+", 1), ("%", 9), ("-", 1)))
        return [Stmt(f"{place.text} {op}= {g.rng.randint(1, n)}")]
    return [Stmt(f"{place.text} {g.pick('+-*')}= ", stored(g, t))]


@changes(5, lambda t: t is STRING)
def longer_text(g, place):
    more = Stmt(f"{place.text} += ", g.expr(STRING, 1))
    return only_if(f"{place.text}.len() < 200", [more])


# The least length that the list must have, and the statement. X stands for the list, V for a value.
LIST_CHANGES = (
    (0, "X.push(V)"), (0, "X.push(V)"), (0, "X.push(V)"), (0, "X.insert(0, V)"),
    (0, "X.insert((X.len() / 2), V)"), (0, "X.insert(X.len(), V)"), (1, "_ = X.pop()"),
    (1, "_ = X.pop()"), (1, "_ = X.remove(0)"), (1, "_ = X.remove((X.len() / 2))"),
    (60, "_ = X.remove((X.len() / 2))"), (1, "X.clear()"), (0, "X.extend(X.take(40))"),
    (1, "X = X.skip(1)"), (4, "X = X.take(3)"), (1, "X = X.reverse()"),
    (0, "for _ in 0..100 { X.push(V) }"),
    (8, "for _ in 0..(X.len() / 2) { _ = X.remove(0) }"))


@changes(12, form("List"))
def list_changed(g, place):
    least, text = g.pick(LIST_CHANGES)
    before, value, after = text.replace("X", place.text).partition("V")
    row = Stmt(before, stored(g, place.type.elem), after) if value else Stmt(before)
    grows = f"{place.text}.len() < {MOST_ELEMENTS}"
    return only_if(f"{place.text}.len() >= {least}" if least else grows, [row])


@changes(12, form("Map"))
def map_changed(g, place):
    m, t = place.text, place.type
    how = g.rng.random()
    if how < 0.5:
        row = Stmt(f"{m}.insert(", key(g, t.key), ", ", stored(g, t.elem), ")")
        return [row] if t.key in SMALL_KEYS else only_if(f"{m}.len() < {MOST_ELEMENTS}", [row])
    if how < 0.8:
        return [Stmt(f"_ = {m}.remove(", key(g, t.key, m), ")")]
    if how < 0.85:
        return [Stmt(f"{m}.clear()")]
    return many_keys(g, m, t.key, [", ", stored(g, t.elem)])


@changes(12, form("Set"))
def set_changed(g, place):
    s, t = place.text, place.type
    how = g.rng.random()
    if how < 0.8:
        return [Stmt(f"{s}.{g.pick(('insert', 'remove'))}(", key(g, t.elem), ")")]
    if how < 0.85:
        return [Stmt(f"{s}.clear()")]
    if how < 0.9:
        name = g.pick(("union", "intersection", "difference"))
        return [Stmt(f"{s} = {s}.{name}(", g.expr(t), ")")]
    return many_keys(g, s, t.elem, [])


SMALL_KEYS = (BOOL, kinds.U8)
MANY_KEYS = {U64: "{}", STRING: "{}.to_string()", kinds.I32: "({} as Int32)"}


def many_keys(g, text, t, value):
    """Inserts or removes many keys, so that a map or set needs several blocks of memory, or fewer
    again."""
    if t not in MANY_KEYS:
        raise Unfit
    i = Variable(g.name("v"), U64)
    k = MANY_KEYS[t].format(f"({i.name} * {g.pick((1, 7, 64))} % {g.pick((50, 200, 257))})")
    row = Stmt(f"_ = {text}.remove({k})")
    if g.chance(0.6):
        row = Stmt(f"{text}.insert({k}", *value, ")")
    return [Stmt(f"for {i.name} in 0..{g.pick((20, 130, 200))} ", Block([row]))]


@changes(8, form("List", "Map", "Option"))
def moved_between(g, place):
    """Moves an element from one container to another."""
    t, name = place.type.elem, g.name("v")
    source = g.pick(p for p in all_places(g) if is_form(p.type, "List", "Map", "Option")
                    and p.type.elem == t and p.text != place.text)
    if source.type.form == "Map":
        taken = [f"{source.text}.remove(", key(g, source.type.key, source.text), ")"]
    else:
        taken = [source.text + (".pop()" if source.type.form == "List" else "")]
    if place.type.form == "Map":
        rows = [Stmt(f"{place.text}.insert(", key(g, place.type.key), f", {name})")]
    else:
        rows = [Stmt(f"{place.text}.push({name})" if place.type.form == "List" else
                     f"{place.text} = Some({name})")]
    if source.type.form == "Option":
        rows.append(Stmt(f"{source.text} = None"))
    return [Stmt(f"if let Some({name}) = ", *taken, " ", Block(rows))]


@changes(8, gene("record"))
def broken_for_a_while(g, place):
    """Violates a constraint for some statements, during which the value is used."""
    name, t = g.pick((n, t) for n, t in place.type.fields if isinstance(t, Int))
    rows = [Stmt(f"{place.text}.{name} = {t.usual[1] + 9}")]
    how = g.rng.random()
    if how < 0.3:
        rows += g.draw(STATEMENTS, None) or []
    elif how < 0.5 and g.own_methods and not g.scope.frozen:
        f = g.pick(g.own_methods)
        rows.append(Stmt(f"_ = this.{f.prefix}(", g.arguments(f.params), ")"))
    else:
        value = place.text
        if g.chance(0.3):
            g.host()
            value = f"{g.teller(place.type)}({value})"
        other = g.pick(p for p in all_places(g) if p.text != place.text
                       and (p.type == place.type or is_form(p.type, "List", "Option")
                            and p.type.elem == place.type))
        into = {"List": ".push({})", "Option": " = Some({})"}.get(
            getattr(other.type, "form", None), " = {}")
        rows.append(Stmt(other.text + into.format(value)))
    if g.chance(0.9):
        rows.append(Stmt(f"{place.text}.{name} = {g.rng.randint(0, 3)}"))
    return rows


@changes(6, lambda t: True)
def given_to_changer(g, place):
    """Calls a function with a `mut` parameter."""
    f = g.pick(f for f in g.changers if f.params[0] == place.type)
    if f.params[1:] == [place.type] and g.chance(0.7):
        return [Stmt(f"{f.prefix}({place.text}, {place.text})")]
    more = [x for p in f.params[1:] for x in (", ", g.quiet(p))]
    return [Stmt(f"{f.prefix}({place.text}", *more, ")")]


@changes(9, is_system)
def asked_system(g, place):
    """Calls a method of a system that is stored in another system's state."""
    f = g.pick(place.type.extras["system"].methods)
    return [Stmt(f"_ = {place.text}.{f.prefix}(", g.arguments(f.params), ")")]


@STATEMENTS.row(lambda g, _: not g.scope.pure, 5)
def change_somewhere(g, _):
    v = g.pick(g.changeable())
    return change(g, Place(v.name, v.type, v.name))
