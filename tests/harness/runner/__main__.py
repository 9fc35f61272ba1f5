"""Runs tests in parallel. The last line counts their checks: "N passed, N failed, N skipped"."""
import argparse
import concurrent.futures
import os
import pathlib
import signal
import sys
import tempfile
import traceback

import catalog
import results
from build import Build
from catalog import Kind, UsageError
from execute import Executor
from journal import Journal, stamps
from processes import Processes
from report import Report

# A test that waits for sanitized nodes uses about a quarter of a core. More such tests starve each
# other, and then take more CPU time in all, because their nodes run for longer.
WAITING_PER_JOB = 2

EPILOG = """With CI=true in the environment, a test fails if something in its NEEDS is missing, or
if it skips checks that OPTIONAL does not excuse. The exit code is 0 if a check has passed and none
has failed, 1 otherwise, 2 if the runner cannot do its work, and 130 after an interruption.
docs/internals/testing.md describes how to write a test."""


def positive(text):
    if int(text) < 1:
        raise ValueError
    return int(text)


def parse_options():
    parser = argparse.ArgumentParser("tests/run.sh", description=__doc__, epilog=EPILOG)
    add = parser.add_argument
    add("tests", nargs="*", metavar="TEST", default=["."],
        help="a file or directory in tests/; a file runs even if it is marked LONG or SLOW")
    add("--long", action="store_true", help="also run the tests that are LONG, or need real time or further tools")
    add("--slow", action="store_true", help="like --long, and also run the tests marked SLOW")
    add("--gate", action="store_true",
        help="like --long, but leave out the tests that .ci/run runs in its other build")
    add("--bless", action="store_true", help="rewrite golden files and CHECKS lines")
    add("--jobs", type=positive, metavar="N", default=len(os.sched_getaffinity(0)),
        help=f"run N tests at a time, and {WAITING_PER_JOB} times as many that are marked WAITS; "
        "the default is the number of cores")
    add("--slowest", type=positive, metavar="N", help="list the N tests that took longest")
    add("--journal", type=pathlib.Path, metavar="FILE", help="record the tests that pass")
    add("--resume", action="store_true", help="do not repeat the tests in the journal")
    options = parser.parse_intermixed_args()
    if options.resume and not options.journal:
        parser.error("--resume needs --journal")
    options.long |= options.slow or options.gate
    options.is_ci = os.environ.get("CI") == "true"
    return options


def select(options, build):
    """Returns the tests, those that may take longest first, so that no core is idle at the end."""
    found = {}
    for name in options.tests:
        for test in catalog.find(name):
            found.setdefault(test.name, test).flags |= test.flags
    tests = [test for test in found.values() if not options.gate or build.kind in test.gate_builds]
    return sorted(tests, key=lambda test: (-test.timeout_s, "LONG" not in test.flags,
                                           test.kind is Kind.GOLDEN))


def run_all(tests, executor, jobs, report, journal):
    running = {}

    def run(test):
        running[test.name] = True
        try:
            return executor.run(test)
        except Exception as error:
            return results.Result(test.name, failures=[f"the runner has failed: {error}"],
                                  output=traceback.format_exc())
        finally:
            del running[test.name]

    with (concurrent.futures.ThreadPoolExecutor(jobs) as computing,
          concurrent.futures.ThreadPoolExecutor(WAITING_PER_JOB * jobs) as waiting):
        pending = {(waiting if "WAITS" in test.flags else computing).submit(run, test)
                   for test in tests}
        try:
            while pending:
                done, pending = concurrent.futures.wait(pending, 0.2)
                for future in done:
                    if journal:
                        journal.add(future.result())
                    report.add(future.result())
                report.progress(list(running))
        except BaseException:  # such as a closed pipe or a full disk
            executor.processes.stop()
            raise


def remark(processes, journal):
    if processes.is_stopping:
        return "INTERRUPTED" + ("; to continue, repeat the command with RESUME=1 or --resume"
                                if journal else "")
    return journal.remark() if journal and journal.earlier else None


def main():
    options = parse_options()
    build, processes = Build("."), Processes()
    if not os.access(build.directory, os.W_OK):
        raise UsageError(f"cannot write the results to {build.directory}")
    if not sys.stdout:
        raise UsageError("standard output is closed")
    sys.stdout.reconfigure(errors="backslashreplace")
    tests = select(options, build)
    journal = options.journal and Journal(options.journal, options, stamps(tests, build))
    report = Report(build.directory, len(tests))
    earlier = journal.earlier if journal else {}
    for result in earlier.values():
        report.add(result)
    for number in signal.SIGINT, signal.SIGTERM, signal.SIGQUIT, signal.SIGHUP:
        if number != signal.SIGHUP or signal.getsignal(number) != signal.SIG_IGN:  # nohup
            signal.signal(number, lambda *_: processes.stop())
    with tempfile.TemporaryDirectory(prefix="dolc-tests-", ignore_cleanup_errors=True) as work:
        os.chmod(work, 0o711)  # some tests run programs as other users
        executor = Executor(build, processes, pathlib.Path(work), options)
        run_all([test for test in tests if test.name not in earlier], executor, options.jobs,
                report, journal)
    passed, failed = report.finish(options.slowest, remark(processes, journal))
    return 130 if processes.is_stopping else int(failed > 0 or passed == 0)


try:
    sys.exit(main())
except (UsageError, OSError) as error:
    print(f"tests/run.sh: {error}", file=sys.stderr, flush=True)
    os._exit(2)  # exit() would fail again on a closed pipe
