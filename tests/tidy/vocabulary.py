"""Rejects words that the network once used in place of the standard terms.

usage: vocabulary.py SRCDIR

Identifiers are split at underscores and capitals, so `node_Seat` counts as "seat".
"""
import pathlib
import re
import sys

PLACES = """specs runtime/enr tests/runtime/enr tests/specs README.md docs/enr docs/internals
docs/operations docs/man/enr.1 docs/glossary.md""".split()

# The rejected word, and the term to use.
TERMS = {
    "(?<!order )books": "ledger, replica or snapshot",
    "most (of the )?voters": "a majority of the voters",
    "purses?": "wallet",
    "desk": "payment client",
    "errands?": "pending request",
    "customs|testimony": "attestation",
    "vouchers?": "inter-region transfer",
    "courier": "outbox",
    "borders?": "channel",
    "parcels?": "account handoff",
    "belongings": "migrated accounts",
    "keepers?": "voter",
    "weather": "link statistics",
    "news": "gossip or broadcast",
    "standings?": "member state",
    "roll calls?": "probe of the voters",
    "pictures?": "status",
    "scrutiny": "validation",
    "seats?": "Raft member",
    "wish(es)?": "request or proposal",
    "scribe": "batcher",
    "decrees?": "system command",
    "shun(s|ned)?": "ignore",
    "pillars?": "poteau-mitan",
    "patience": "timeout",
    "hangs? up": "disconnect",
    "harms?": "fault injection",
    "wires": "network namespaces",
    "torture": "crash test",
    "(stands?|stood) in": "fallback",
}

# CSS properties, and old public names, which appear in the errors that name their replacements.
ALLOWED = re.compile(r"""border(-\w+)*\s*[:=]|border-box|books\.(log|mark|sqlite|\*|\$|\{)
                         |["'`.]stand_in["'`]|["'`]pillar["'`]""", re.X)


def findings(text):
    for number, line in enumerate(text.splitlines(), 1):
        words = re.sub(r"(?<=[a-z])(?=[A-Z])", " ", ALLOWED.sub("", line)).lower()
        words = re.sub(r"[^a-z]+", " ", words)
        for word, term in TERMS.items():
            if match := re.search(rf"\b(?:{word})\b", words):
                yield f'{number}: "{match.group()}": use {term}'


root = pathlib.Path(sys.argv[1])
found = []
for place in PLACES:
    for path in sorted([root / place, *(root / place).rglob("*")]):
        if not path.is_file() or path.suffix in (".lock", ".pyc", ".o", ".lo", ".a") or \
                {".deps", ".libs", "cargo"} & set(path.parts):
            continue
        data = path.read_bytes()
        if b"\0" not in data:
            found += [f"{path.relative_to(root)}:{one}" for one in findings(data.decode(errors="replace"))]
print("not ok" if found else "ok", "standard terms")
print("\n".join(found))
planted = len(list(findings("node_Seat keeps the books\nborder-top: 0; the order books")))
print("ok" if planted == 2 else "not ok", "planted words are found")
