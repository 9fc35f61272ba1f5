"""mutations.py MODULE COUNT DECODER...: mutates texts of wanted.dol or issues.dol. The decoders
must give identical answers, with the codes, pointers and values that `dolc check --data` reports.
A valid text must also survive being written and read again."""
import json
import random
import re
import sys
from pathlib import Path

from decoders import checked, decoded, issues_of, report, table

SEEDS = {
    "Order": '{"name":"ab","lines":[{"count":1,"cents":2},{"count":2,"cents":5}],"total":7}',
    "Sale": '{"ratio":{"a":4,"b":2}}',
    "Guesses": '[{"a":1,"b":1},{"b":0,"a":1},{"a":99,"b":1}]',
    "User": '{"name":"ab","password":"12345678","word":"abc","loud":"a","secret":{"pin":0},'
            '"line":{"count":1,"cents":2},"contacts":{"x":{"count":1,"cents":2}}}',
    "Tree": '{"kids":[{"word":"abc","is":"Leaf"},{"is":"Item","count":1,"cents":2,"x":[]}],'
            '"is":"Node"}',
    "Value": '[null,true,7,1e30,"abc",[[-1],[]]]',
    "Mixed": r'{"byColor":{"Red":"abc","dark \"green\"":"abc"},"words":["abd","abc"],'
             r'"byNumber":{"-1":{"count":1,"cents":2},"7":{"count":1,"cents":2}},'
             r'"byLine":[[{"count":1,"cents":2},"abc"]],"twice":{"Some":"abc"},"pair":["abc","é"],'
             r'"answer":{"Ok":{"count":1,"cents":2}},"at":"2026-01-31T12:00:00Z","value":[1],'
             r'"q\"":{"a":[1.0,"\u0041"]},"more":"-7","abc":1}',
    "Till": '{"total":3,"prices":[1,2]}',
}
VALUES = [b"null", b"true", b"0", b"-0", b"1", b"7.0", b"1e2", b"1e-1", b"256", b"-129", b"1e400",
          b"18446744073709551616", b'""', b'"a"', b'"abc"', b'"7"', b'"NaN"', b'"\\u0000"', b"[]",
          b"{}", b"[1,1]", b'{"a":1}', b'"Some"', b'"Err"']
TOKEN = re.compile(rb'"(?:[^"\\]|\\.)*"|[\w.+-]+')
MEMBER = re.compile(rb'(?:"[^"]*":)?(?:"[^"]*"|[\w.+-]+|\[[^][]*\]|\{[^{}]*\})(?=[],}])')
BYTES = b'{}[]",:\\ 0e.-u\x01\x7f\xc3\xff'


def mutate(rng, text):
    """Changes a token, removes, repeats or replaces a member, or changes a byte."""
    how = rng.randrange(10)
    places = [m.span() for m in (TOKEN if how < 5 else MEMBER).finditer(text)]
    if how == 9 or not places:
        at = rng.randrange(len(text))
        return text[:at] + bytes([rng.choice(BYTES)]) + text[at + rng.randrange(2):]
    start, end = rng.choice(places)
    old = text[start:end]
    if how < 5:
        is_key = text[end:end + 1] == b":"
        others = VALUES + TOKEN.findall(text)
        new = rng.choice([t for t in others if t.startswith(b'"') or not is_key])
    elif how == 5:
        new, end = b"", end + (text[end] == ord(","))
    elif how == 6:
        new = old + b" , " + old
    else:
        new = old[:old.find(b'":') + 2 if b'":' in old else 0] + rng.choice(VALUES)
    return text[:start] + new + text[end:]


def summary(issues):
    """Long values are left out, because only libdol shortens them."""
    return sorted((i["code"].replace("no_variant", "type"), i["pointer"],
                   [v for v in i.get("values", []) if len(v.encode()) < 190]) for i in issues)


def main(module, count, *decoders):
    here = Path(__file__).parent
    seeds = ([("wanted.Job", text) for _, text in table(here / "wanted.tsv")] if module == "wanted"
             else [("issues." + name, text.encode()) for name, text in SEEDS.items()])
    rng = random.Random(1)
    requests = []
    while len(requests) < int(count):
        name, text = rng.choice(seeds)
        for _ in range(rng.choice((1, 1, 2, 4))):
            text = mutate(rng, text or b"0")
        if text.strip():
            requests.append((name, text))
    first, *others = (decoded(d.split(), requests) for d in decoders)
    if others:
        report(f"{module}: the targets agree",
               [(r, a, b) for other in others
                for r, a, b in zip(requests, first, other, strict=True) if a != b])
    pairs = zip(map(summary, map(issues_of, first)),
                map(summary, checked(here / f"{module}.dol", requests)), strict=True)
    report(f"{module}: libdol and the command agree on {count} texts",
           [(r, a, b) for r, (a, b) in zip(requests, pairs) if a != b])
    valid = [(name, a) for (name, _), a in zip(requests, first) if a.startswith(b'{"value"')]
    assert len(requests) / 50 < len(valid) < len(requests) / 2
    again = decoded(decoders[0].split(), [(name, a[len('{"value":'):-1]) for name, a in valid])
    report(f"{module}: {len(valid)} valid texts are read back",
           [(a, b) for (_, a), b in zip(valid, again, strict=True) if a != b or not json.loads(a)])


main(*sys.argv[1:])
