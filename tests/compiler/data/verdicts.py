"""verdicts.py NAME [DECODER]: checks that a decoder, or else the command, gives the verdicts of
wanted.tsv."""
import sys
from pathlib import Path

from decoders import checked, decoded, issues_of, report, table

here = Path(__file__).parent
rows = table(here / "wanted.tsv")
requests = [("wanted.Job", text) for _, text in rows]
if len(sys.argv) > 2:
    found = [issues_of(answer) for answer in decoded(sys.argv[2].split(), requests)]
else:
    found = checked(here / "wanted.dol", requests)
verdicts = [["not JSON" if i["code"] == "syntax" else i["pointer"] for i in issues] or ["valid"]
            for issues in found]
report(f"{sys.argv[1]}: {len(rows)} verdicts",
       [(row, got) for row, got in zip(rows, verdicts, strict=True) if got != [row[0]]])
