"""validate.py SRCDIR: checks `dolc --target json-schema` with Python's jsonschema. Prints TAP."""
import json
import re
import subprocess
import sys
from pathlib import Path

from jsonschema import Draft202012Validator

SRCDIR = Path(sys.argv[1])
SHOP = Path(__file__).with_name("shop.dol")
READERS = SRCDIR / "tests/compiler/data/readers.dol"

# The rows of readers.tsv that DOL rejects and the schema accepts. The schema names each of these
# rules in a $comment or a description.
NOT_EXPRESSIBLE = {
    ("u8", "1e-99999999999999999999"),  # Python reads this as 0.0
    ("by_text", '{"a":1,"a":2}'), ("record", '{"id":1,"id":1}'), ("by_number", '{"7":1,"07":2}'),
    ("by_pair", "[[[1,1],5],[[1,1],6]]"),
    ("moment", '"2100-02-29T00:00:00Z"'), ("moment", '"2026-02-29T00:00:00Z"'),
    ("moment", '"2026-04-31T00:00:00Z"'), ("moment", '"1969-12-31T23:59:59Z"'),
    ("moment", '"1970-01-01T00:30:00+01:00"'), ("span", '"300000000000d"'),
    ("char", r'"\ud800"'), ("text", r'"\ud800"'), ("text", r'"\udc00\ud800"'),
    ("text", r'"\ud83dx"'),
}


def dolc(*args):
    return json.loads(subprocess.run(["dolc", *args], check=True, stdout=subprocess.PIPE).stdout)


def schema_of(*paths):
    return dolc(*paths, "--target", "json-schema", "-Wno-schema-rule", "-o", "-")


def accepts(schema, name, value):
    return Draft202012Validator({**schema, "$ref": f"#/$defs/{name}"}).is_valid(value)


def report(name, failures):
    print(("not ok" if failures else "ok"), name)
    for failure in failures:
        print("#", failure)


def check_structure(label, schema):
    """The schema satisfies the metaschema, and its entries can become OpenAPI components."""
    Draft202012Validator.check_schema(schema)
    names = schema["$defs"]
    refs = re.findall(r'"\$ref": "([^"]*)"', json.dumps(schema))
    report(f"the schema of {label} is well-formed",
           [name for name in names if not re.fullmatch(r"[a-zA-Z0-9._-]+", name)] +
           [ref for ref in refs if ref.removeprefix("#/$defs/") not in names] +
           ([] if refs else ["no $ref"]))


def reject_constant(word):
    raise ValueError(f"{word} is not JSON")


def check_reader_table(schema):
    """The schema and DOL's readers give the same verdicts on the well-formed JSON of the table."""
    types = dict(re.findall(r"fun (\w+)\(x: (\w+)\)", READERS.read_text()))
    verdicts, invalid_output = {}, []
    for line in READERS.with_suffix(".tsv").read_text().splitlines():
        if line.startswith("#") or "<" in line:  # raw bytes and deep nesting
            continue
        function, text, written = line.split("\t")[:3]
        name = f"readers.{types[function]}"
        try:
            value = json.loads(text, parse_constant=reject_constant)
        except ValueError:
            continue
        verdicts[function, text] = accepts(schema, name, value), written != "error"
        if written != "error" and not accepts(schema, name, json.loads(written)):
            invalid_output.append(line)
    assert len(verdicts) > 200
    report("the schema accepts all that DOL reads",
           [row for row, (valid, read) in verdicts.items() if read and not valid])
    report("the schema rejects all that DOL rejects, with the documented exceptions",
           {row for row, (valid, read) in verdicts.items() if valid and not read} ^ NOT_EXPRESSIBLE)
    report("the schema accepts all that DOL writes", invalid_output)


def check_decimal_strings(schema):
    """Changes each digit of the limits, which exercises every alternative of the patterns."""
    wrong = []
    for name, low, high, wrap in [("U64Value", 0, 2**64 - 1, str),
                                  ("I64Value", -2**63, 2**63 - 1, str),
                                  ("ByNumberValue", -2**15, 2**15 - 1, lambda n: {str(n): 1})]:
        steps = [digit * 10**place for digit in range(-9, 10) for place in range(21)]
        wrong += [(name, n) for n in {limit + step for limit in (low, high) for step in steps}
                  if accepts(schema, f"readers.{name}", wrap(n)) != (low <= n <= high)]
    report("decimal strings have the range of their type", wrong)


def check_orders(schema):
    orders = dolc("eval", SHOP, "-e", "samples()")
    assert len(orders) == 4
    report("orders that dolc writes are valid",
           [order for order in orders if not accepts(schema, "shop.Order", order)])
    order = orders[0]
    report("only fields with a default or an Option type may be omitted",
           {field for field in order if accepts(
               schema, "shop.Order", {k: v for k, v in order.items() if k != field})} ^
           {"size", "coupon"})
    mistakes = [
        {"id": -1}, {"items": {"tea": 256}}, {"payment": "Card"}, {"payment": {"Split": [1]}},
        {"payment": {"Invoice": {}}}, {"size": "Medium"}, {"coupon": "x"},
        {"coupon": {"Some": "xy"}}, {"shelves": {"256": True}}, {"crates": [[[0, 128], 1]]},
        {"tags": ["Small", "Small"]}, {"weight": {"low": 0}}, {"placed": "yesterday"},
        {"window": 3}, {"outcome": {"Ok": 1}}, {"parts": [{**order, "id": None}]}, {"extra": 1}]
    report("orders with a mistake are invalid",
           [m for m in mistakes if accepts(schema, "shop.Order", {**order, **m})])


readers, shop = schema_of(READERS), schema_of(SHOP)
check_structure("readers", readers)
check_structure("shop", shop)
check_structure("specs/enr", schema_of(SRCDIR / "specs/enr"))
check_reader_table(readers)
check_decimal_strings(readers)
check_orders(shop)
