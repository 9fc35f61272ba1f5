"""Runs the checks of a script concurrently, each in its own Lab."""
import concurrent.futures
import os
import shutil
import sys
import tempfile
import traceback

from .conditions import Failure, Skipped, expect
from .kernel import SIMULATED
from .nodes import Lab

checks = []


def check(function):
    checks.append(function)
    return function


def report(name, is_good=True, seen="", skipped=None):
    """Prints the result of one step of a scenario, whose steps share their nodes and so cannot be
    separate checks. `seen` describes a failure, and `skipped` is why the step has not run."""
    problems = [] if is_good else str(seen).splitlines() or ["failed"]
    print("\n".join(lines_of(name, problems, skipped)), flush=True)


def lines_of(name, problems, skipped):
    if problems:
        return [f"not ok {name}"] + ["# " + line for line in problems]
    return [f"ok {name} # SKIP {skipped}" if skipped else f"ok {name}"]


def run_check(function):
    """Returns whether the check has passed, and the lines to print."""
    lab, problems, skipped = Lab(), [], None
    for step in (lambda: expect(function(lab) is not False, "the check returns False"), lab.close):
        try:
            step()
        except Skipped as reason:
            skipped = str(reason)
        except Failure as failure:
            problems += str(failure).splitlines() or ["failed"]
            problems += [f"at {frame.filename}:{frame.lineno}"
                         for frame in traceback.extract_tb(failure.__traceback__)[2:-1]]
        except Exception:
            problems += traceback.format_exc().splitlines()
    if problems:
        for node in lab.nodes:
            problems.append(f"--- log of {os.path.basename(node.directory)} ({node.id})")
            problems += node.log().splitlines()[-25:]
    shutil.rmtree(lab.directory, ignore_errors=True)
    return not problems, lines_of(function.__name__.replace("_", " "), problems, skipped)


def main(at_once=None):
    """Runs the checks, all concurrently or at most `at_once` at a time, and exits. In virtual
    time, waiting is free and concurrency is not, so they run one after the other."""
    at_once = 1 if SIMULATED else at_once
    selected = [one for one in checks if any(part in one.__name__ for part in sys.argv[1:] or [""])]
    failed = not selected
    with (tempfile.TemporaryDirectory() as home,
          concurrent.futures.ThreadPoolExecutor(at_once or len(selected) or 1) as pool):
        # Some commands keep files there, such as the key of a Spirit's author.
        os.environ.update(XDG_CONFIG_HOME=home + "/config", XDG_CACHE_HOME=home + "/cache")
        for passed, lines in pool.map(run_check, selected):
            print("\n".join(lines), flush=True)
            failed |= not passed
    sys.exit(failed)
