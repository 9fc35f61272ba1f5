"""Runs one test in its own directories, ports and namespaces."""
import contextlib
import os
import pathlib
import queue
import random
import re
import shlex
import shutil
import tempfile
import time

import results
from catalog import BASIC_TOOLS, ROOT, Kind
from processes import Interrupted

# Blocks of 100 ports, for tests without their own network. They lie below the ephemeral ports,
# because a client could otherwise connect to itself, and above 11434, where nodes look for Ollama.
PORT_BLOCKS = range(12000, 32000, 100)
# A program that has lost its environment reports on stderr.
SANITIZER_REPORT = re.compile(r"SUMMARY: \w+Sanitizer|:\d+: runtime error: ")


def gist(output):
    """Returns the first frames of a sanitizer's report, for logs that keep only the summary."""
    found = re.findall(r"SUMMARY: .*|\S+ runtime error: .*|(?<= in )\w+(?= [(/.])", output)
    return f" ({'; '.join(found[:8])})" if found else ""


class Executor:
    """`work` is a directory for the whole run; `options` are those of the command line."""

    def __init__(self, build, processes, work, options):
        self.build, self.processes, self.work, self.options = build, processes, work, options
        self.ports = queue.SimpleQueue()
        for port in random.sample(PORT_BLOCKS, len(PORT_BLOCKS)):  # other runs may be active
            self.ports.put(port)
        self.idle_cores = queue.SimpleQueue()
        for core in sorted(os.sched_getaffinity(0)) * -(-options.jobs // len(os.sched_getaffinity(0))):
            self.idle_cores.put(core)
        self.environment = build.environment() | {
            "DOLC_TEST_WORK": str(work),
            "DOLC_TEST_BLESS": "yes" if options.bless else "no",
            "XDG_CACHE_HOME": str(work / "cache"),
        }

    def run(self, test):
        """Returns the test's result, also if the run is stopped."""
        if reason := self.reason_to_omit(test):
            return results.skipped(test, reason)
        if reason := self.first_lack(test.needs) or self.missing_program(test):
            result = results.skipped(test, reason)
            if self.options.is_ci:
                result.forbid_skips()
            return result
        if reason := self.first_lack(test.optional or []):
            return results.skipped(test, reason)
        return self.execute(test)

    def is_slow(self, test):
        return self.options.slow or "SLOW" in test.flags

    def reason_to_omit(self, test):
        if "NAMED" not in test.flags and not self.options.slow:
            if "SLOW" in test.flags:
                return results.LEFT_TO_CHECK_ALL
            if not test.is_basic and not self.options.long:
                return results.LEFT_TO_GATE
        if test.build == "optimized" and self.build.is_sanitized:
            return "only for builds without sanitizers"
        return None

    def first_lack(self, needs):
        return next(filter(None, map(self.build.lacks, needs)), None)

    def missing_program(self, test):
        if test.kind is Kind.UNIT and not self.build.program(test).is_file():
            return "not built; see the summary of configure, or run make test-programs"
        return None

    def execute(self, test):
        with self.private_resources(test) as (private, environment):
            try:
                result = self.run_to_end(test, private, environment)
            except Interrupted:
                result = results.interrupted(test, output_in(private))
            # A test may not notice that a node has died, or may even expect it.
            reports = [path.read_text(errors="replace") for path in private.glob("sanitizer.*")]
            if reports or self.build.is_sanitized and SANITIZER_REPORT.search(result.output):
                result.output = "".join(reports) + result.output
                result.failures.append(f"a sanitizer has reported an error{gist(result.output)}")
        return result

    def run_to_end(self, test, private, environment):
        started = time.monotonic()
        run = self.run_golden if test.kind is Kind.GOLDEN else self.run_checks
        result, ended = run(test, private, environment)
        result.wall_s, result.cpu_s = time.monotonic() - started, ended.cpu_s
        # `have` and `skipping` report what CI provides, so OPTIONAL does not excuse them.
        may_skip = test.optional is not None and not omissions(private)
        if self.options.is_ci and not may_skip and not result.failures:
            result.forbid_skips()
        if test.slow_checks and not self.is_slow(test):
            result.skips.append((test.slow_checks, results.LEFT_TO_CHECK_ALL))
        return result

    @contextlib.contextmanager
    def private_resources(self, test):
        """Yields a temporary directory and the test's environment."""
        private = pathlib.Path(tempfile.mkdtemp(prefix="", dir=self.work))
        (private / "t").mkdir()  # short, because the paths of sockets are limited
        for directory in private, private / "t":
            directory.chmod(0o1777)  # like /tmp: some tests run programs as other users
        scratch = self.work / f"{test.name}.tmp"
        scratch.parent.mkdir(parents=True, exist_ok=True)
        port = self.ports.get()
        environment = self.environment | {
            "scratch": str(scratch), "TMPDIR": str(private / "t"), "DOLC_TEST_PORT": str(port),
            "DOLC_TEST_SKIPS": str(private / "skips"),
            "DOLC_TEST_SLOW": "yes" if self.is_slow(test) else "no"}
        if not self.options.long and "NAMED" not in test.flags:
            environment["DOLC_TEST_BASIC"] = " ".join(BASIC_TOOLS)
        if self.build.is_sanitized:
            # Beside ASan, gcc's UBSan writes only its summary to the log, and by default has none.
            options = f"print_summary=1:log_path={private}/sanitizer"
            for name in "ASAN_OPTIONS", "UBSAN_OPTIONS":
                environment[name] = f"{environment.get(name, '')}:{options}"
        try:
            yield private, environment
        finally:
            self.ports.put(port)
            for directory in private, scratch:
                shutil.rmtree(directory, ignore_errors=True)

    def spawn(self, test, command, directory, private, environment):
        # Real nodes have timers, so they get the processors before the tests that only compute.
        priority = [] if "WAITS" in test.flags else ["nice", "-n", "5"]
        # In a shared file, an unfinished line of one stream would hide a check in the other.
        with open(private / "stdout", "ab") as out, open(private / "stderr", "ab") as err:
            return self.processes.run([*priority, *self.build.isolation(test), *command],
                                      test.timeout_s, cwd=directory, env=environment,
                                      stdout=out, stderr=err)

    def simulate(self, test, command, directory, private, environment):
        """A simulation stays on the core on which it starts, so each one gets its own."""
        environment["DOLC_TEST_PORT"] = str(PORT_BLOCKS[0])  # its ports are private, and must not vary
        core = self.idle_cores.get()
        try:
            return self.spawn(test, ["taskset", "-c", str(core), *self.build.simulator(), *command],
                              directory, private, environment)
        finally:
            self.idle_cores.put(core)

    def run_golden(self, test, private, environment):
        directory, path = location(test)
        scratch = environment["scratch"]
        values = {"%s": path, "%b": path.rpartition(".")[0], "%t": scratch}
        script = re.sub("%[sbt]", lambda found: shlex.quote(values[found[0]]),
                        "\n".join(test.commands))
        ended = self.spawn(test, ["sh", "-uc", script], directory, private, environment)
        streams = {suffix: (private / name).read_bytes().replace(scratch.encode(), b"%t")
                   for suffix, name in ((".out", "stdout"), (".err", "stderr"))}
        result = results.judge_golden(test, streams, ended.code, omissions(private),
                                      self.options.bless)
        return result, ended

    def run_checks(self, test, private, environment):
        directory, path = location(test)
        pathlib.Path(environment["scratch"]).mkdir()
        unfinished = private / "unfinished"  # exists until a shell script has run its last line
        if test.kind is Kind.UNIT:
            directory, command = self.build.directory, [self.build.program(test)]
            environment["CMOCKA_MESSAGE_OUTPUT"] = "TAP"
        elif test.path.suffix == ".py":
            command = ["python3", "-u", path]
            environment["PYTHONPATH"] = f"{ROOT}/harness:{ROOT}/runtime/enr"
        else:
            # An `exit` in the sourced script also skips the commands after it.
            unfinished.touch()
            finish = f"command -p rm {shlex.quote(str(unfinished))}"
            command = ["sh", "-c", f'. "./$0"; set -- $?; {finish}; exit "$1"', path]
        spawn = self.simulate if "SIMULATED" in test.flags else self.spawn
        ended = spawn(test, command, directory, private, environment)
        output, omission, is_slow = output_in(private), omissions(private), self.is_slow(test)
        if ended.code == results.SKIP_CODE:  # the reason is the last line of stdout
            output = output_in(private, ("stderr", "stdout"))
        if self.options.bless and test.kind is Kind.SCRIPT and ended.code == 0 and not omission:
            counted = results.count_checks(test, output)
            if counted.passed and not counted.failures:
                results.declare_checks(test, counted.checks, is_slow)
        return results.judge_checks(test, output, ended.code, omission, unfinished.exists(),
                                    is_slow), ended


def location(test):
    """Returns the working directory of a test, and its path from there."""
    path = test.name.removeprefix("compiler/")
    return ROOT / test.name.removesuffix(path), path


def omissions(private):
    """Returns the reasons that a test has given to harness/bin/skipping, or an empty string."""
    path = private / "skips"
    return "; ".join(sorted(set(path.read_text().splitlines()))) if path.exists() else ""


def output_in(private, streams=("stdout", "stderr")):
    """Returns what a test has printed, one stream after the other."""
    texts = [(private / name).read_bytes().decode(errors="surrogateescape") for name in streams]
    return "".join(text.removesuffix("\n") + "\n" for text in texts if text)
