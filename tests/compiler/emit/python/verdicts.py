"""Checks that the package gives the verdicts of the table that all readers share.

usage: verdicts.py TABLE
"""
import pathlib
import sys

from features import ValidationError
from features.wanted import Job


def verdict(text):
    try:
        job = Job.from_json(text)
    except ValidationError as error:
        if error.issues[0].code == "syntax":
            return "not JSON"
        return " and ".join(issue.pointer for issue in error.issues)
    assert Job.from_json(job.to_json()) == job, text
    return "valid"


rows = [row.split(b"\t") for row in pathlib.Path(sys.argv[1]).read_bytes().split(b"\n")[1:] if row]
assert len(rows) >= 21
wrong = [(text, right, verdict(text)) for right, text in rows if verdict(text) != right.decode()]
for row in wrong:
    print("%r: expected %r, got %r" % row)
sys.exit(bool(wrong))
