"""Prints the progress of a run, its failures and its summary."""
import collections
import shutil
import sys
import time

from results import DEFERRALS

LINES_SHOWN = 60  # of the output of a failed test
NAMES_SHOWN = 8  # for one reason to skip


def duration(seconds):
    return f"{int(seconds) // 60}:{int(seconds) % 60:02}"


class Report:
    """Writes test-logs/, test-times.tsv and test-skipped.tsv in the build directory."""

    def __init__(self, directory, total):
        self.directory, self.total, self.results = directory, total, []
        self.started = self.last_progress = time.monotonic()
        self.is_terminal = sys.stdout.isatty()

    def say(self, text):
        print("\r\033[K" if self.is_terminal else "", text, sep="", flush=True)

    def add(self, result):
        self.results.append(result)
        log = self.directory / "test-logs" / f"{result.name}.log"
        log.unlink(missing_ok=True)
        if result.failures:
            log.parent.mkdir(parents=True, exist_ok=True)
            log.write_text(result.output, "utf-8", "surrogateescape")
            lines = [line for line in result.output.splitlines() if not line.startswith("ok ")]
            shown = [f"  {line[:300]}" for line in lines[:LINES_SHOWN]]
            if len(lines) > LINES_SHOWN:
                shown.append(f"  (the whole output is in {log})")
            self.say("\n".join([f"--- {result.name}: {result.failures[0]}", *shown]))

    def progress(self, running):
        """`running` has the names of the running tests, the oldest first."""
        now = time.monotonic()
        if now - self.last_progress < (0.2 if self.is_terminal else 60):
            return
        self.last_progress = now
        failed = sum(bool(result.failures) for result in self.results)
        line = (f"[{duration(now - self.started)}] {len(self.results)} of {self.total} tests, "
                f"{failed} failed; running {', '.join(running)}")
        if self.is_terminal:
            print("\r\033[K" + line[:shutil.get_terminal_size().columns - 1], end="", flush=True)
        else:
            self.say(line[:160])

    def times(self, slowest):
        ordered = sorted(self.results, key=lambda result: -result.wall_s)
        rows = [f"{one.wall_s:.2f}\t{one.cpu_s:.2f}\t{one.name}" for one in ordered if one.wall_s]
        (self.directory / "test-times.tsv").write_text("".join(f"{row}\n" for row in rows))
        if slowest:
            self.say("\n".join(["wall s\tCPU s\ttest", *rows[:slowest]]))

    def skips(self):
        rows = sorted((result.name, count, reason)
                      for result in self.results for count, reason in result.skips if reason not in DEFERRALS)
        listing = self.directory / "test-skipped.tsv"
        listing.write_text("".join("\t".join(map(str, row)) + "\n" for row in rows),
                           "utf-8", "surrogateescape")
        by_reason = collections.defaultdict(list)
        for name, count, reason in rows:
            by_reason[reason].append((name, count))
        for reason, tests in sorted(by_reason.items()):
            where = ", ".join(name for name, _ in tests)
            if len(tests) > NAMES_SHOWN:
                where = f"{len(tests)} tests, which {listing.name} lists"
            self.say(f"skipped {sum(count for _, count in tests)} in {where}: {reason}")

    def finish(self, slowest, remark):
        """Prints the summary. Returns the numbers of passed and failed checks."""
        self.times(slowest)
        self.skips()
        failures = sorted(f"FAILED {result.name}: {failure}"
                          for result in self.results for failure in result.failures)
        for line in failures + ([remark] if remark else []):
            self.say(line)
        passed = sum(result.passed for result in self.results)
        if failures:
            self.say(f"the output of the failed tests is in {self.directory / 'test-logs'}")
        elif not passed:
            self.say("no check has run, which counts as a failure")
        omitted = collections.Counter()
        for count, reason in (skip for result in self.results for skip in result.skips):
            omitted[reason] += count
        deferred = [f"{omitted.pop(reason)} are {reason}" for reason in DEFERRALS if reason in omitted]
        self.say(f"tests: {self.total}; time: {duration(time.monotonic() - self.started)}")
        if deferred:
            self.say("further checks: " + ", and ".join(deferred))
        self.say(f"{passed} passed, {len(failures)} failed, {omitted.total()} skipped")
        return passed, len(failures)
