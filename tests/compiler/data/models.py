"""models.py models|decimals NAME [DECODER]: checks a decoder, or else the command, against verdicts
that were worked out by hand, or against Python's module `decimal`."""
import decimal
import json
import random
import sys
from pathlib import Path

from decoders import checked, decoded, issues_of, report

SAME = object()
EQ = '{"op":"eq","field":"a"}'
ID = '"id":"00000000-0000-0000-0000-000000000000"'
CHAIN = '{"next":' * 60 + "null" + ',"b":true}' * 60  # has 2^60 ways to be tried

# The type, the text, and the text that is written back or the one issue: pointer, message, limit.
ROWS = [
    ("Category", '{"name":"a","parent":{"name":"b","parent":null}}', SAME),
    ("Category", '{"name":"a","parent":{"name":""}}', ("/parent/name", "must not be empty", {"minLength": 1})),
    ("Filter", f'{{"op":"not","arg":{{"op":"both","left":{EQ},"right":{EQ}}}}}', SAME),
    ("Filter", '{"op":"not","arg":{"op":"eq","field":"abcdef"}}',
     ("/arg/field", "must have at most 5 characters", {"maxLength": 5})),
    ("Tree", '{"a":{"id":"x"},"id":{"id":"y"}}', SAME),
    ("Tree", '{"id":7}', ("", "has none of the allowed forms", None)),
    ("Chain", CHAIN, SAME),
    ("Chain", CHAIN.replace("null", "7"), ("", "has none of the allowed forms", None)),
    ("Payment", '{"Card":{"month":13}}', ("/Card/month", "must be at most 12", {"maximum": 12})),
    ("Payment", '"Cash"', SAME),
    ("Level", "5.0", "5"),
    ("Level", "2", ("", "expected one of 1, 5", {"enum": [1, 5]})),
    ("Level", '"High"', ("", "expected an integer, found a string", None)),
    ("Account", '{"name":"Al","age":17}', ("/age", "You must be an adult.", {"minimum": 18})),
    ("Account", '{"name":"Al","age":-1}', ("/age", "must be from 0 to 255", {"minimum": 0, "maximum": 255})),
    ("PublicUser", f'{{"name":"Al",{ID},"password_hash":"x"}}', ("/password_hash", "unknown field", None)),
    ("PublicUser", f'{{"name":"A",{ID}}}', ("/name", "must have at least 2 characters", {"minLength": 2})),
    ("UserPatch", "{}", SAME),
    ("UserPatch", '{"mail":null}', SAME),
    ("UserPatch", '{"mail":"a@b.c","points":300}', SAME),
    ("UserPatch", '{"name":null}', ("/name", "expected a string, found null", None)),
    ("UserPatch", '{"age":3}', ("/age", "You must be an adult.", {"minimum": 18})),
    ("UserPatch", '{"age":19,"points":300}', ("/age", "must satisfy `this.age >= 21 or this.points <= 100`", None)),
    ("UserPage", '{"items":[],"total":0}', SAME),
    ("Search", '{"after":"7"}', ("/after", "expected an integer, found a string", None)),
    ("Search", '{"limit":0}', ("/limit", "must be from 1 to 100", {"minimum": 1, "maximum": 100})),
    ("Routes", '{"filter":"^(?!a)[b-c]","x-a":[],"/b":1,"é":2}', SAME),
    ("Routes", '{"x-a":"","xa":""}', ("/xa", "expected an integer, found a string", None)),
    ("Routes", '{"É":1}', ("/É", r'must match the pattern "^[/\\p{Ll}]"', {"pattern": "^[/\\p{Ll}]"})),
    ("Routes", '{"x-a":1,"/b":1,"x-a":1}', ("/x-a", "duplicate key", None)),
    ("Routes", '{"filter":"[c-b]"}', ("/filter", "must be a regular expression", None)),
    ("Price", "12.50", '"12.5"'),
    ("Price", '"1e3"', '"1000"'),
    ("Price", '"0.009"', ("", "must be at least 0.01", {"minimum": 0.01})),
    ("Price", "1.0000001", ("", "must have at most 6 decimal places", None)),
    ("Price", "1234567890123.1235",
     ("", "must be a string if it has more than 9 digits before the point", None)),
    ("Leaf", '{"id":""}', ("/id", "must have from 1 to 40 characters", {"minLength": 1, "maxLength": 40})),
    ("Price", '"12,5"', ("", "expected a decimal number, found a string", None)),
]

MODES = {"HalfEven": decimal.ROUND_HALF_EVEN, "HalfUp": decimal.ROUND_HALF_UP, "Down": decimal.ROUND_DOWN,
         "Up": decimal.ROUND_UP, "Floor": decimal.ROUND_FLOOR, "Ceiling": decimal.ROUND_CEILING}


def random_case(choice):
    """Numbers with few digits give many ties."""
    def number():
        digits = choice.randrange(-10 ** choice.randint(1, 18), 10 ** choice.randint(1, 18))
        return decimal.Decimal(digits).scaleb(-choice.randint(0, 6))

    while True:
        a, b, places, mode = number(), number(), choice.randint(0, 6), choice.choice(list(MODES))
        exact = {"product": a * b, "quotient": a / b, "rounded": a} if b else {"none": 10 ** 20}
        if max(map(abs, [a + b, a, b, *exact.values()])) < 9 * 10 ** 12:
            results = {key: x.quantize(decimal.Decimal(1).scaleb(-places), MODES[mode]) for key, x in exact.items()}
            return {"a": a, "b": b, "places": places, "rounding": mode, "sum": a + b, **results}


def answers(module, requests):
    """Returns the written text, if the decoder gives one, and the issues of each request."""
    requests = [(f"{module}.{name}", text.encode()) for name, text in requests]
    if len(sys.argv) == 3:
        return [(None, issues) for issues in checked(Path(__file__).with_name(module + ".dol"), requests)]
    return [(json.loads(line).get("value"), issues_of(line)) for line in decoded(sys.argv[3].split(), requests)]


def is_right(text, wanted, written, issues):
    if not isinstance(wanted, tuple):
        return not issues and (len(sys.argv) == 3 or written == json.loads(text if wanted is SAME else wanted))
    if len(sys.argv) == 3:
        return [issue["pointer"] for issue in issues] == [wanted[0]]
    return [(issue["pointer"], issue["message"], issue.get("limit")) for issue in issues] == [wanted]


if sys.argv[1] == "models":
    found = answers("models", [row[:2] for row in ROWS])
    report(f"{sys.argv[2]}: the verdicts on everyday models",
           [(row, got) for row, got in zip(ROWS, found, strict=True) if not is_right(*row[1:], *got)])
else:
    decimal.getcontext().prec = 100
    choice = random.Random(1)
    cases = [random_case(choice) for _ in range(25_000)]
    control = cases[0] | {"product": cases[0]["product"] + decimal.Decimal("0.000001")}
    found = answers("decimals", [("Case", json.dumps(case, default=str)) for case in [control, *cases]])
    report(f"{sys.argv[2]}: 100,000 operations on decimals agree with Python",
           [(case, issues) for case, (_, issues) in zip(cases, found[1:], strict=True) if issues] +
           ["a wrong product is accepted"] * (not found[0][1]))
