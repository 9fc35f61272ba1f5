"""Adds a format to a copy of the sources, by the steps of "a change of format" in CONTRIBUTING.md.

usage: next_format.py DIRECTORY

The format has an optional field in a signed message, a field in the stored ledger, a migration that
sets that field, and a rule: no payment may exceed 5,000 credits. The edits find their places by the
names of declarations, in whichever module they are.
"""
import pathlib
import re
import sys

root = pathlib.Path(sys.argv[1])


def edit(pattern, replacement):
    """Replaces the only match of `pattern` in the specifications. Returns the match, and the
    module's prefix in the generated C."""
    found = [(path, match) for path in (root / "specs").glob("*/*.dol")
             for match in re.finditer(pattern, path.read_text(), re.S)]
    if len(found) != 1:
        sys.exit(f"next_format.py: {pattern} has {len(found)} matches; update this script")
    path, match = found[0]
    path.write_text(re.sub(pattern, replacement, path.read_text(), flags=re.S))
    return match, f"{path.parent.name}_{path.stem}"


previous, _ = edit(r"(const NEWEST_FORMAT: UInt8 = )(\d+)", lambda m: f"{m[1]}{int(m[2]) + 1}")
new = int(previous[2]) + 1

_, messages = edit(r"\ngene Announcement \{.*?\n(?=    has )", r"\g<0>    has cores: UInt64 = 0\n")
edit(r"fun announcement\(\) -> Announcement \{.*?Announcement \{", r"\g<0> cores: 8,")

_, ledger = edit(r"\ngene Ledger \{.*?    has supply: Supply\n",
                 r"\g<0>    has max_payment: UInt64 = 0\n")
edit(r"ledger\.format \+= 1\n",
     rf"\g<0>        if ledger.format == {new} {{ ledger.max_payment = 5_000 }}\n")
edit(r"fun require_some\((\w+): Credits\)[^{]*\{\n(\s*exegesis \{.*?\}\n)?",
     rf"""\g<0>        if this.format >= {new} and \1.amount > this.max_payment {{
            return Err(LedgerError::NotPermitted)
        }}
""")

with open(root / "runtime/enr/core/history.def", "a") as history:
    history.write(f'NEW_OPTIONAL_FIELD({new}, {messages}_Announcement, "cores")\n'
                  f'NEW_FIELD({new}, {ledger}_Ledger, "max_payment")\n')
