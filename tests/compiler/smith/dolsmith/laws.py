"""Makers of laws. These are conditions over the lists, maps and sets in the state of a system, in
every form that the language has for them."""

from . import kinds
from .kinds import BOOL, U64, is_form, list_of
from .maker import LAWS, MEASURES, Unfit, Variable
from .places import behind
from .tree import Expr


def measures(weight, test=lambda t: True):
    return MEASURES.row(lambda g, xs: test(xs.type.elem), weight)


def holds(weight):
    return LAWS.row(lambda g, state: True, weight)


def elements(g, state):
    """A list with the elements of a container, or some of them."""
    place = g.pick(p for p in behind(state) if is_form(p.type, "List", "Map", "Set"))
    t, text = place.type, place.text
    if t.form == "Map":
        name, t = g.pick((("values", t.elem), ("values", t.elem), ("keys", t.key),
                          ("entries", kinds.tuple_of(t.key, t.elem))))
        text, t = f"{text}.{name}()", list_of(t)
    elif t.form == "Set":
        t = list_of(t.elem)
    xs = Expr(t, text)
    if is_form(t.elem, "List") and g.chance(0.6):
        x = g.name("v")
        xs = Expr(t.elem, xs, f".flat_map(|{x}| {x})")
    if g.chance(0.4):
        x = Variable(g.name("v"), xs.type.elem)
        name = "filter" if g.chance(0.8) else "take_while"
        xs = Expr(xs.type, xs, f".{name}(|{x.name}| ", g.quiet(BOOL, x), ")")
    return xs


def measure(g, state):
    """A number that depends on the state."""
    made = g.draw(MEASURES, elements(g, state))
    if not made:
        raise Unfit
    return made


def number_of(g, xs):
    """Returns the name of a variable for an element, and a number that depends on it."""
    x = Variable(g.name("v"), xs.type.elem)
    found = [p for p in behind([x]) if isinstance(p.type, kinds.Int) and not p.type.signed]
    if found and g.chance(0.8):
        p = g.pick(found)
        return x.name, Expr(U64, p.text if p.type == U64 else f"({p.text} as UInt64)")
    return x.name, g.quiet(U64, x, known=False)


# ---- numbers of a list ----

@measures(8)
def sum_of(g, xs):
    x, n = number_of(g, xs)
    return Expr(U64, xs, f".map(|{x}| ", n, " % 1000).sum()")


@measures(3)
def number_of_elements(g, xs):
    return Expr(U64, xs, g.pick((".len()", ".count()")))


@measures(3)
def extreme_of(g, xs):
    x, n = number_of(g, xs)
    name = g.pick(("min", "max"))
    return Expr(U64, xs, f".map(|{x}| ", n, f").{name}().unwrap_or({g.rng.randint(0, 9)})")


@measures(1)
def extreme_by(g, xs):
    x, n = number_of(g, xs)
    name, at = g.pick(("min_by", "max_by")), g.name("v")
    first = Expr(xs.type, xs, f".{name}(|{x}| ", n, ")")
    return Expr(U64, first, f".map(|{at}| 1).unwrap_or(0)")


@measures(2)
def folded_number(g, xs):
    x, n = number_of(g, xs)
    so_far = g.name("v")
    return Expr(U64, xs, f".fold(7, |{so_far}, {x}| ({so_far} * 31 + ", n, " % 1000) % 10007)")


# ---- conditions ----

@holds(4)
def bounded_measure(g, state):
    return Expr(BOOL, measure(g, state), f" <= {g.pick((5, 60, 1000, 20000))}")


@holds(3)
def compared_measures(g, state):
    return Expr(BOOL, measure(g, state), g.pick((" <= ", " != ")), measure(g, state),
                f" + {g.pick((0, 9, 1000))}")


@holds(4)
def measure_of_before(g, state):
    m = measure(g, state).text()
    forms = f"old({m}) <= {m} + 20", f"{m} <= old({m}) + 20", f"old({m}) == {m}"
    return Expr(BOOL, g.pick(forms))


@holds(5)
def all_or_any(g, state):
    xs = elements(g, state)
    x = Variable(g.name("v"), xs.type.elem)
    body = g.quiet(BOOL, x)
    if g.chance(0.5):
        return Expr(BOOL, f"({g.pick(('forall', 'exists'))} {x.name} in ", xs, ": ", body, ")")
    return Expr(BOOL, xs, f".{g.pick(('all', 'any'))}(|{x.name}| ", body, ")")


@holds(4)
def membership(g, state):
    """A condition that everything in one container is also in another."""
    xs = elements(g, state)
    other = g.pick(p for p in behind(state)
                   if p.type in (list_of(xs.type.elem), kinds.set_of(xs.type.elem))
                   or is_form(p.type, "Map") and p.type.key == xs.type.elem)
    x = g.name("v")
    is_map = is_form(other.type, "Map")
    found = f"{other.text}.contains_key({x})" if is_map else f"{x} in {other.text}"
    return Expr(BOOL, f"(forall {x} in ", xs, f": {found})")


@holds(2)
def same_as_before(g, state):
    place = g.pick(p for p in behind(state) if kinds.comparable(p.type))
    return Expr(BOOL, f"old({place.text}) == {place.text}")


OF_ONE_STATE = bounded_measure, compared_measures, all_or_any, membership  # also for constraints
