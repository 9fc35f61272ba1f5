"""Runs a script whose checks depend on each other, in one Lab."""
import contextlib
import os
import shutil
import sys
import traceback

from . import commands
from .checks import report
from .conditions import Failure, Skipped
from .kernel import SIMULATED
from .machines import make_mounts_private
from .nodes import Lab

SKIP_CODE = 77  # the runner then counts the remaining checks as skipped


def report_failure(lab, error):
    """Prints a failure, with the latest commands and the logs."""
    name = str(error).partition("\n")[0] if isinstance(error, Failure) else repr(error)
    lines = "".join(traceback.format_exception(error)).splitlines()
    for result in list(commands.recent):
        lines += [f"--- exit code {result.returncode}: {' '.join(result.args)}"]
        lines += result.output.splitlines()[-25:]
    for node in lab.nodes:
        lines += [f"--- log of {os.path.relpath(node.directory, lab.directory)} ({node.id})"]
        lines += node.log().splitlines()[-25:]
    report(name, False, "\n".join(lines))


@contextlib.contextmanager
def scenario(on_machines=False):
    """Yields a Lab, whose verify() reports the checks. The first failure ends the script."""
    lab, code = Lab(on_machines), 0
    try:
        if on_machines and not SIMULATED:
            make_mounts_private()
        yield lab
    except Skipped as reason:
        print(reason, flush=True)
        code = SKIP_CODE
    except Exception as error:
        report_failure(lab, error)
        code = 1
    try:
        lab.close()
    except Failure as error:
        report_failure(lab, error)
        code = 1
    shutil.rmtree(lab.directory, ignore_errors=True)
    sys.exit(code)
