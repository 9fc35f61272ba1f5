"""Writes random YAML documents, and compares what dolc reads with what PyYAML reads.
usage: yaml_oracle.py DOLC FOLDER SEED COUNT

PyYAML implements YAML 1.1, so its resolvers are replaced by the regular expressions of the core
schema (YAML 1.2.2, section 10.3.2)."""
import json
import pathlib
import random
import re
import subprocess
import sys

import yaml

TAG = "tag:yaml.org,2002:"
CORE = {
    "null": r"null|Null|NULL|~|",
    "bool": r"true|True|TRUE|false|False|FALSE",
    "int": r"[-+]?[0-9]+|0o[0-7]+|0x[0-9a-fA-F]+",
    "float": r"[-+]?(\.[0-9]+|[0-9]+(\.[0-9]*)?)([eE][-+]?[0-9]+)?"
             r"|[-+]?(\.inf|\.Inf|\.INF)|\.nan|\.NaN|\.NAN",
    "merge": r"<<",
}
SPECIAL = {".inf": "Infinity", "+.inf": "Infinity", "-.inf": "-Infinity", ".nan": "NaN"}
WORDS = ("on off yes no y N null Null NULL nULL ~ true True TRUE tRUE false False FALSE .inf -.Inf "
         "+.INF .nan .NaN -.nan 1_000 12:30 2026-01-31 0b1 0o17 0o8 0xfF 0X1 -0x1 007 -0 3.10 1e3 "
         "0xffffffffffffffffffffffff 18446744073709551616 é 😀").split()
KEYS = ["a", "b", "on", "é", "200", "0x10", "True", "~", '"<<"', "'x y'"]


class Core(yaml.SafeLoader):
    yaml_implicit_resolvers = {}

    def integer(self, node):
        return int(node.value, 0 if node.value[:2] in ("0o", "0x") else 10)

    def real(self, node):
        return SPECIAL.get(node.value.lower()) or float(node.value)


for name, pattern in CORE.items():
    Core.add_implicit_resolver(TAG + name, re.compile(f"(?:{pattern})\\Z"), None)
Core.add_constructor(TAG + "int", Core.integer)
Core.add_constructor(TAG + "float", Core.real)


class Writer:
    """Writes one document in flow style."""

    def __init__(self, rng):
        self.rng, self.anchors = rng, {}

    def scalar(self):
        rng = self.rng
        text = "".join(rng.choices("0011289+-..eExo", k=rng.randint(1, 5)))
        text = rng.choice(WORDS) if rng.random() < 0.4 or text == "-" or "e" in text[:-3] else text
        return rng.choice(["{}"] * 6 + ["'{}'", '"{}\\n\\0"', "!!str {}"]).format(text)

    def mapping(self, depth):
        keys = self.rng.sample(KEYS, self.rng.randint(0, 4))
        if self.rng.random() < 0.4:
            keys.insert(self.rng.randint(0, len(keys)), "<<")
        members = [f"{key}: {self.merged(depth) if key == '<<' else self.node(depth - 1)}"
                   for key in keys]
        return "{" + ", ".join(members) + "}"

    def merged(self, depth):
        sources = [f"*{name} " for name, text in self.anchors.items() if text.startswith("{")]
        sources = self.rng.sample(sources, min(len(sources), 2)) or [self.mapping(depth - 1)]
        return sources[0] if len(sources) == 1 else "[" + ", ".join(sources) + "]"

    def node(self, depth):
        pick = self.rng.random()
        if pick < 0.15 and self.anchors:
            return f"*{self.rng.choice(list(self.anchors))} "
        if pick < 0.5 or depth <= 0:
            text = self.scalar()
        else:
            text = self.mapping(depth) if pick < 0.85 else self.sequence(depth)
        if self.rng.random() < 0.7:
            return text
        name = f"n{len(self.anchors)}"
        self.anchors[name] = text
        return f"&{name} {text}"

    def sequence(self, depth):
        return "[" + ", ".join(self.node(depth - 1) for _ in range(self.rng.randint(0, 6))) + "]"


def in_block_style(text):
    """Lets PyYAML write the same nodes as an indented document."""
    events = list(yaml.parse(text, Core))
    for event in events:
        if isinstance(event, yaml.CollectionStartEvent):
            event.flow_style = False
        elif isinstance(event, yaml.ScalarEvent) and event.style == "'":
            event.style = "|"
    return yaml.emit(events, allow_unicode=True)


def shown(diagnostic):
    """Returns the value of a violation of Shown, or else the message."""
    if diagnostic["code"] != "E0907":
        return diagnostic["message"]
    return json.loads(diagnostic["facts"]["values"][0].split(" = ", 1)[1])


def main():
    dolc, folder, seed, count = sys.argv[1:]
    rng = random.Random(seed)
    texts = [Writer(rng).sequence(3) + "\n" for _ in range(int(count))]
    texts = [in_block_style(text) if i % 2 else text for i, text in enumerate(texts)]
    path = pathlib.Path(folder, "random.yaml")
    path.write_text("".join("---\n" + text for text in texts), encoding="utf-8")
    source = pathlib.Path(__file__).with_name("yaml.dol")
    run = subprocess.run([dolc, "check", source, "--data", path, "--as", "Shown",
                          "--format", "json"], capture_output=True, check=False)
    read = [shown(d) for d in json.loads(run.stdout)["diagnostics"]]
    good = len(read) == len(texts)
    for text, value in zip(texts, read):
        expected = json.loads(json.dumps(yaml.load(text, Core)))
        if json.dumps(value, sort_keys=True) != json.dumps(expected, sort_keys=True):
            print(f"{text}dolc:   {value}\nPyYAML: {expected}")
            good = False
    print(f"{'ok' if good else 'not ok'} {count} random YAML documents")


main()
