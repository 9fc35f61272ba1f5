"""Runs the checks of a script concurrently, each in its own Lab."""
import concurrent.futures
import os
import shutil
import sys
import traceback

from .conditions import Failure
from .nodes import Lab

checks = []


def check(function):
    checks.append(function)
    return function


def run_check(function):
    """Returns whether the check has passed, and the lines to print."""
    lab, problems = Lab(), []
    for step in (lambda: function(lab), lab.close):
        try:
            step()
        except Failure as failure:
            problems += str(failure).splitlines() or ["failed"]
        except Exception:
            problems += traceback.format_exc().splitlines()
    if problems:
        for node in lab.nodes:
            problems.append(f"--- log of {os.path.basename(node.directory)} ({node.id})")
            problems += node.log().splitlines()[-25:]
    shutil.rmtree(lab.directory, ignore_errors=True)
    verdict = f"{'not ok' if problems else 'ok'} {function.__name__.replace('_', ' ')}"
    return not problems, [verdict] + ["# " + line for line in problems]


def main():
    selected = [one for one in checks if any(part in one.__name__ for part in sys.argv[1:] or [""])]
    failed = not selected
    with concurrent.futures.ThreadPoolExecutor(len(selected) or 1) as pool:
        for passed, lines in pool.map(run_check, selected):
            print("\n".join(lines), flush=True)
            failed |= not passed
    sys.exit(failed)
