"""readers.py FOLDER WORK [wasm]: tests that every reader of JSON gives the results in
FOLDER/readers.tsv.

The readers are `dolc run`, `dolc check --data` and the C programs WORK/program and
WORK/decoder (decode.c). With `wasm`, also
the module WORK/readers.wasm (made with --with-main) and its loader in JavaScript.
"""
import json
import math
import re
import struct
import subprocess
import sys
from concurrent.futures import ThreadPoolExecutor
from pathlib import Path

import decoders
import spellings

tests, work = (Path(p) for p in sys.argv[1:3])
source, table = tests / "readers.dol", tests / "readers.tsv"
host = Path(__file__).resolve().parents[2] / "harness/wasm.mjs"
with_wasm = len(sys.argv) > 3
NOTHING = {"color", "shape", "record", "tree"}  # the types that are used under their own name


def expand(text):
    """Returns the bytes that a cell of the table stands for."""
    def tree(match):
        depth = int(match[1])
        return '{"kids":[' * depth + '{"kids":[]}' + "]}" * depth

    raw = re.sub(r"<tree (\d+)>", tree, text).encode()
    return re.sub(rb"<([0-9A-F]{2})>", lambda m: bytes([int(m[1], 16)]), raw)


def rows():
    for line in table.read_text().splitlines():
        if not line.startswith("#"):
            name, text, value, *other = line.split("\t")
            yield name, expand(text), expand(value), expand(other[0] if other else value)


cases = list(rows())


def refused(line):
    """Whether an answer reports an error in the input."""
    return line.startswith((b'{"trap":{"kind":"input"', b'{"violations"')) or not line


def report(reader, answers, wanted):
    bad = [(c[0], c[1], w, a) for c, a, w in zip(cases, answers, wanted, strict=True) if a != w]
    for name, text, value, answer in bad[:20]:
        print(f"  {name} {text[:80]!r} gives {answer[:80]!r}, not {value[:80]!r}")
    print(f"{'not ok' if bad else 'ok'} {reader}: {len(cases)} texts")


def in_brackets(text):
    """Puts the text into an array, as the only argument of a call. A byte order mark must stay in
    front."""
    mark = b"\xef\xbb\xbf"
    return mark + b"[" + text[3:] + b"]" if text.startswith(mark) else b"[" + text + b"]"


def evaluated(case):
    name, text = case[:2]
    run = subprocess.run(["dolc", "run", source, "--call", f"readers.{name}", "--args", "-"],
                         input=in_brackets(text), capture_output=True, check=False)
    return run.stdout.strip() or b"error"


def called(command):
    arguments = [a for name, text, *_ in cases for a in (f"readers.{name}".encode(), in_brackets(text))]
    out = subprocess.run([*command, *arguments], capture_output=True, check=False).stdout
    return [b"error" if refused(line) else line for line in out.split(b"\n")[:-1]]


def type_of(name):
    return "readers." + name.title().replace("_", "") + ("" if name in NOTHING else "Value")


def decoded():
    requests = [(type_of(name), text) for name, text, *_ in cases]
    answers = decoders.decoded([work / "decoder"], requests)
    return [b"error" if decoders.issues_of(a) else a[len('{"value":'):-1] for a in answers]


def checked(large=False):
    """Writes one file of JSON Lines for each type, and yields whether `dolc check` reports an error
    in each line. Large files begin with a megabyte of blanks: then `dolc check` makes machine code
    for the lines behind it."""
    first = [b" " * (1 << 20)] if large else []
    lines, options = {}, []
    for name, text, *_ in cases:
        lines.setdefault(name, []).append(text.replace(b"\n", b"\v"))
    for name, texts in lines.items():
        (work / f"{name}.jsonl").write_bytes(b"\n".join(first + texts))
        options += ["--data", f"{name}.jsonl", "--as", type_of(name)]
    run = subprocess.run(["dolc", "check", source, *options, "--max-errors", "10000"], cwd=work,
                         capture_output=True, check=False)
    told = set(re.findall(rb"^(\w+)\.jsonl:(\d+):\d+: error", run.stdout + run.stderr, re.MULTILINE))
    seen = {}
    for name, *_ in cases:
        seen[name] = seen.get(name, len(first)) + 1
        yield b"error" if (name.encode(), str(seen[name]).encode()) in told else b"good"


def equal(a, b):
    """Whether two values are equal. Numbers are compared by value, but -0.0 differs from 0.0."""
    if isinstance(a, list) and isinstance(b, list):
        return len(a) == len(b) and all(map(equal, a, b))
    if isinstance(a, dict) and isinstance(b, dict):
        return a.keys() == b.keys() and all(equal(a[k], b[k]) for k in a)
    return a == b and (not isinstance(b, float) or math.copysign(1, a) == math.copysign(1, b))


def same(case, answer):
    """Whether JavaScript has returned the right value. Deeply nested values are compared as
    bytes."""
    name, _, _, value = case
    if answer == value or b"error" in (answer, value):
        return answer == value
    got, wanted = json.loads(answer), json.loads(value)
    if name == "f32":  # JavaScript prints all digits of the Float64
        got, wanted = (struct.unpack("f", struct.pack("f", n))[0] for n in (got, wanted))
    if name == "f64":  # JavaScript omits the fraction of whole numbers
        got, wanted = (float(n) if isinstance(n, int) else n for n in (got, wanted))
    return equal(got, wanted)


def is_text(raw):
    try:
        raw.decode()
    except UnicodeDecodeError:
        return False
    return True


def in_javascript(*mode):
    encoding = "latin-1" if mode else "utf-8"
    texts = [[name, text.decode(encoding, "surrogateescape")] for name, text, *_ in cases]
    run = subprocess.run(["node", tests / "readers.mjs", work / "readers.js", *mode], check=False,
                         input=json.dumps(texts), capture_output=True, text=True)
    sys.stdout.write(run.stderr)
    return [a.encode("utf-8", "surrogatepass") for a in json.loads(run.stdout)]


def agreed(answers, texts, values, javascript=False):
    """Yields the answers. If an answer equals the wanted value but is written differently, yields
    the wanted value."""
    for (name, text, *_), answer, value in zip(texts, answers, values, strict=True):
        if javascript and not text.lstrip(b"-").isdigit():  # JSON.parse has already rounded it
            yield value
        elif value == b"error" or answer == b"error":
            yield answer
        else:
            yield value if same((name, text, None, value), answer) else answer


def numbers(count):
    """Yields numbers in every spelling, with the values that Python computes for them."""
    for name, text in spellings.spellings(count):
        value = spellings.value(name, text)
        answer = b"error" if value is None else json.dumps(value).encode()
        yield name, text.encode(), answer, answer


wanted = [value for _, _, value, _ in cases]
with ThreadPoolExecutor(2) as pool:
    report("dolc run", list(pool.map(evaluated, cases)), wanted)
report("dolc check --data", list(checked()), [w if w == b"error" else b"good" for w in wanted])
report("large files", list(checked(True)), [w if w == b"error" else b"good" for w in wanted])
report("dol_decode", decoded(), wanted)
report("C", called([work / "program"]), wanted)
if with_wasm:
    # Node accepts only arguments in UTF-8.
    answers = called(["node", host, work / "readers.wasm"])
    report("WebAssembly", [a if is_text(c[1]) else c[2] for c, a in zip(cases, answers, strict=True)],
           wanted)
    answers = [c[3] if same(c, a) else a for c, a in zip(cases, in_javascript(), strict=True)]
    report("JavaScript", answers, [c[3] for c in cases])
    report("JavaScript, parse", in_javascript("parse"), wanted)

cases = list(numbers(2000))
wanted = [value for _, _, value, _ in cases]
report("numbers, dolc check --data", list(checked()), [w if w == b"error" else b"good" for w in wanted])
report("numbers, large files", list(checked(True)), [w if w == b"error" else b"good" for w in wanted])
report("numbers, C", list(agreed(called([work / "program"]), cases, wanted)), wanted)
if with_wasm:
    answers = called(["node", host, work / "readers.wasm"])
    report("numbers, WebAssembly", list(agreed(answers, cases, wanted)), wanted)
    report("numbers, JavaScript", list(agreed(in_javascript(), cases, wanted, True)), wanted)
    report("numbers, JavaScript, parse", list(agreed(in_javascript("parse"), cases, wanted)), wanted)
cases = cases[:100]  # each of these needs its own process
with ThreadPoolExecutor(2) as pool:
    report("numbers, dolc run", list(agreed(pool.map(evaluated, cases), cases, wanted[:100])), wanted[:100])
