"""Records the tests that have passed, so that an interrupted run can be resumed."""
import dataclasses
import json
import os

from catalog import ROOT, UsageError
from results import Result


class Journal:
    """A file of JSON Lines. The first line has the options of the run; each further line has a
    result. Only --resume reads the file, and any other run with a journal replaces it."""

    def __init__(self, path, options):
        self.earlier, self.started = {}, None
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
                result = Result(**json.loads(line))
            except (ValueError, TypeError):
                continue
            self.earlier[result.name] = result

    def add(self, result):
        if result.passed and not result.failures:
            print(json.dumps(dataclasses.asdict(result) | {"output": ""}), file=self.file)

    def changed_file(self, build):
        """Returns a program or a test file that is newer than the first part of the run."""
        files = [build.directory / "dolc", build.directory / "enr", *ROOT.rglob("*")]
        return next((file for file in files
                     if file.is_file() and file.stat().st_mtime > self.started), None)
