"""Records the tests that have passed, so that an interrupted run can be resumed."""
import dataclasses
import hashlib
import json
import os

from catalog import ROOT, UsageError
from results import Result


def stamp(files):
    """Returns a value that changes if one of the files is written, added or removed."""
    times = [(file.name, file.stat().st_mtime_ns) for file in sorted(files) if file.is_file()]
    return hashlib.sha256(repr(times).encode()).hexdigest()[:16]


def stamps(tests, build):
    """Returns, for each test, the stamps of its own files and of the programs that it may run."""
    shared = stamp(file for file in build.directory.iterdir()
                   if os.access(file, os.X_OK) or file.suffix in (".a", ".la"))
    return {test.name: {"files": stamp(map(test.path.with_suffix,
                                           (test.path.suffix, ".out", ".err"))),
                        "programs": shared + stamp([build.program(test)])} for test in tests}


class Journal:
    """A file of JSON Lines. The first line has the options of the run; each further line has a
    result. Only --resume reads the file, and any other run with a journal replaces it."""

    def __init__(self, path, options, stamps):
        self.earlier, self.started, self.stamps = {}, None, stamps
        self.has_other_programs = {}  # for each earlier result
        header = {"tests": options.tests, "long": options.long, "slow": options.slow,
                  "gate": options.gate, "is_ci": options.is_ci}
        if options.resume:
            self.read(path, header)
        self.file = open(path, "a" if options.resume else "w", buffering=1)
        if options.resume:
            print(file=self.file)  # the last line may be incomplete
        else:
            print(json.dumps(header | {"started": os.fstat(self.file.fileno()).st_mtime}),
                  file=self.file)

    def read(self, path, header):
        try:
            first, *lines = path.read_text().splitlines()
            found = json.loads(first)
        except (OSError, ValueError):
            raise UsageError(f"there is no run to resume in {path}") from None
        self.started = found.pop("started", 0)
        for name, value in header.items():
            if found.get(name) != value:
                raise UsageError(f"cannot resume the run in {path}, in which {name} was "
                                 f"{found.get(name)} instead of {value}")
        for line in lines:
            try:
                entry = json.loads(line)
                then, result = entry["stamps"], Result(**entry["result"])
                now = self.stamps[result.name]
            except (KeyError, ValueError, TypeError):
                continue
            if then["files"] == now["files"]:
                self.earlier[result.name] = result
                self.has_other_programs[result.name] = then["programs"] != now["programs"]

    def add(self, result):
        if result.passed and not result.failures:
            print(json.dumps({"result": dataclasses.asdict(result) | {"output": ""},
                              "stamps": self.stamps[result.name]}), file=self.file)

    def remark(self):
        """Says how far the earlier results can be trusted."""
        # The runner does not know which tests read a file that is not their own.
        changed = next((file for file in ROOT.rglob("*")
                        if file.is_file() and file.stat().st_mtime > self.started), None)
        return ("tests that passed before the run was resumed, and were not repeated: "
                f"{len(self.earlier)}, of which {sum(self.has_other_programs.values())} ran with "
                "other programs" + (f"; {changed} has changed since" if changed else ""))
