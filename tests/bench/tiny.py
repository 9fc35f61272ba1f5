# RUN
# CHECKS: 34
# SLOW
# BUILD: optimized
# NEEDS: enr:gateway enr:spirits namespaces nginx wrk
# OPTIONAL
"""Runs each benchmark at a tiny size, to show that it works. The figures mean nothing. The arguments
select benchmarks by name."""
import os
import pathlib
import sys

from lab import report, run

for script in sorted(pathlib.Path(__file__).parent.glob("*.sh")):
    if script.stem in (sys.argv[1:] or [script.stem]):
        result = run("sh", script, os.environ["builddir"], os.environ["srcdir"], environment={"BENCH_TINY": "1"}, seconds=900)
        # A program that fails inside a pipeline does not change the script's exit code.
        has_failed = result.says(r"^Traceback|^\w*Error\b|\berror[:[]|is now 'enr|results differ|no result")
        report(script.name, result.succeeds() and not has_failed, result.output, skipped=result.find(r"^ *(.*skipped, .*)"))
