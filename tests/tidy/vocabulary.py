"""Rejects words that the network once used in place of the standard terms.

Identifiers are split at underscores and capitals, so `node_Seat` counts as "seat".
"""
import re

from checks import check, files, read

PLACES = """specs runtime/enr tests/runtime/enr tests/specs README.md docs/enr docs/internals
docs/operations docs/man/enr.1 docs/glossary.md"""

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
ALLOWED = re.compile(r"""border(-\w+)*[ ]*[:=]|border-box|books\.(log|mark|sqlite|\*|\$|\{)
                         |["'`.]stand_in["'`]|["'`]pillar["'`]""", re.X)
# One search for all words is much faster than a search for each, and few lines have any.
REJECTED = re.compile(rf"\b(?:{'|'.join(TERMS)})\b")


def findings(text):
    text = re.sub(r"(?<=[a-z])(?=[A-Z])", " ", ALLOWED.sub("", text)).lower()
    for number, words in enumerate(re.sub(r"[^a-z\n]+", " ", text).split("\n"), 1):
        for word, term in TERMS.items() if REJECTED.search(words) else ():
            if match := re.search(rf"\b(?:{word})\b", words):
                yield f'{number}: "{match.group()}": use {term}'


@check("standard terms")
def nonstandard_terms():
    for path in files(PLACES):
        if not path.endswith(".lock") and "\0" not in read(path):
            yield from (f"{path}:{one}" for one in findings(read(path)))
