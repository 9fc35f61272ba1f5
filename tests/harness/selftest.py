# RUN
# CHECKS: 71
# LONG
# NEEDS: gcc
# BUILD: optimized
"""Tests the runner on small tests that pass, fail, hang and cheat, in a tree of their own."""
import os
import pathlib
import shutil
import signal
import subprocess

from lab import until

HARNESS = pathlib.Path(__file__).resolve().parent
SCRATCH = pathlib.Path(os.environ["scratch"])
TESTS, BUILD = SCRATCH / "tests", SCRATCH / "build"
RUNNER = ["python3", TESTS / "harness/runner"]
ENVIRONMENT = {name: value for name, value in os.environ.items() if name != "CI"}
TWO = "# RUN\n# CHECKS: 2\n"
OPTIONAL = TWO + "# OPTIONAL\n"
BOTH = "echo ok a; echo ok b"
SANITIZER = 'echo use-after-free >"${ASAN_OPTIONS##*log_path=}.7"; ' + BOTH
OVERFLOW = "int main(int n, char **v) { volatile int x = 2147483647; x += n; return 0; }"
GROUP = "cmocka_run_group_tests(tests, 0, 0);"

# The name of a case, the test, the counts of passed, failed and skipped checks, and a text that the
# output must have. A pair has the counts without and with CI=true.
CASES = [
    ("a script passes", TWO + BOTH, (2, 0, 0), ""),
    ("a failed check", TWO + "echo ok a; echo not ok b", (1, 1, 0), "FAILED case/t.sh: b"),
    ("an early exit", TWO + "echo ok a; exit 0; echo ok b", (1, 1, 1), "declares 2"),
    ("a check too many", TWO + BOTH + "; echo ok c", (3, 1, 0), "declares 2"),
    ("no declaration", "# RUN\necho ok a", (1, 1, 0), "declares 0"),
    ("no check at all", "# RUN\n# CHECKS: 0\ntrue", (0, 1, 0), ""),
    ("a crash after the last check", TWO + BOTH + "; kill -SEGV $$", (2, 1, 0), ""),
    ("a timeout", TWO + "# TIMEOUT: 0.005 minutes\nsleep 100", (0, 1, 2), "timeout"),
    ("a failure is no skip", TWO + "echo ok a; echo 'not ok b # SKIP'", (1, 1, 0), ""),
    ("a failure before a skip", TWO + "echo not ok a; exit 77", (0, 1, 1), ""),
    ("a failure after an unfinished line", TWO + "echo ok a; have no-such; printf x; echo not ok b",
     (1, 1, 1), "t.sh: b"),
    ("a failure after unfinished progress",
     TWO + "echo ok a; have no-such; printf '1... '; echo not ok b", (1, 1, 1), "t.sh: b"),
    ("checks after unfinished lines on stderr",
     TWO + "printf x >&2; echo ok a; printf . >&2; echo not ok b", (1, 1, 0), "t.sh: b"),
    ("a test bails out", TWO + BOTH + "; echo 'Bail out! why'", (2, 1, 0), "why"),
    ("an early exit after have", TWO + "echo ok a; have no-such; exit 0", (1, 1, 1), "last line"),
    ("a missing program", TWO + "# NEEDS: no-such\n" + BOTH, [(0, 0, 2), (0, 1, 1)], "no-such"),
    ("a missing part", TWO + "# NEEDS: enr:node\n" + BOTH, [(0, 0, 2), (0, 1, 1)], "enr:node"),
    ("exit code 77", TWO + "echo ok a; echo why; exit 77", [(1, 0, 1), (1, 1, 0)], "why"),
    ("a skipped check", TWO + "echo ok a; echo 'ok b # SKIP why'", [(1, 0, 1), (1, 1, 0)], "why"),
    ("a skip in lower case", TWO + "echo ok a; echo 'ok b # skip'", (1, 0, 1), ""),
    ("have", TWO + "have no-such && echo ok a; echo ok b", [(1, 0, 1), (1, 1, 0)], "no-such"),
    ("an optional program", TWO + "# OPTIONAL: no-such\n" + BOTH, [(0, 0, 2)] * 2, "no-such"),
    ("an optional check", OPTIONAL + "echo ok a; echo why; exit 77", [(1, 0, 1)] * 2, "why"),
    ("have in an optional test", OPTIONAL + "have no-such && echo ok a; echo ok b",
     [(1, 0, 1), (1, 1, 0)], "no-such"),
    ("have ends an optional test", OPTIONAL + "echo ok a; have no-such || exit 77",
     [(1, 0, 1), (1, 1, 0)], "no-such"),
    ("a SLOW test", TWO + "# SLOW\n" + BOTH, [(0, 0, 0)] * 2, "2 are left to make check-all"),
    ("SLOW checks", TWO + "# SLOW-CHECKS: 3\n" + BOTH, [(2, 0, 0)] * 2, "3 are left to make check-all"),
    ("a sanitizer's report", TWO + SANITIZER, (2, 1, 0), "use-after-free"),
    ("a report on stderr", TWO + "echo 'a.c:1:2: runtime error: x'; " + BOTH, (2, 1, 0), ""),
    ("a golden test passes", "# RUN: true", (1, 0, 0), ""),
    ("a golden test skips", "# RUN: have no-such || true", [(0, 0, 1), (0, 1, 0)], "no-such"),
    ("output without a golden", "# RUN: echo surprise", (0, 1, 0), "+surprise"),
    ("a wrong exit code", "# RUN: true\n# EXIT: 1", (0, 1, 0), "instead of exit code 1"),
]
WRONG_HEADERS = [TWO + "# NEDS: jq", TWO + "# NEEDS jq", TWO + "# NEEDS: enr:nod", "#RUN",
                 "# CHECKS: 2", "true\n" + TWO, "# RUN: true\n# CHECKS: 2", "# run",
                 TWO + "# Needs: jq", TWO + "# OPTIONAL: jq", TWO + "# WAITS"]


def write(**tests):
    shutil.rmtree(TESTS / "case", ignore_errors=True)
    (TESTS / "case").mkdir()
    for name, text in tests.items():
        (TESTS / "case" / name.replace("_", ".")).write_text(text + "\n")


def start(*arguments, tier=("--long",), **environment):
    return subprocess.Popen([*RUNNER, "case", *tier, *arguments], cwd=BUILD, env=ENVIRONMENT | environment,
                            stdout=subprocess.PIPE, stderr=subprocess.STDOUT, text=True)


def verdict(name, runner, counts, text="", code=None):
    """Checks the runner's last line, unless `counts` is None, and its exit code."""
    output = runner.communicate()[0]
    last = "" if counts is None else "\n{} passed, {} failed, {} skipped\n".format(*counts)
    code = int(counts[1] > 0 or counts[0] == 0) if code is None else code
    if output.endswith(last) and text in output and runner.returncode == code:
        print("ok", name)
    else:
        print(f"not ok {name}", *output.splitlines(), f"exit code {runner.returncode}", sep="\n# ")


def interruption():
    runs, blocker = SCRATCH / "runs", SCRATCH / "blocker"
    write(a_sh=f"{TWO}echo >>{runs}; {BOTH}",
          b_sh=f"{TWO}[ -e {blocker} ] || {{ touch {blocker}; sleep 100; }}; {BOTH}")
    options = ["--jobs", "1", "--journal", "journal"]
    verdict("there is nothing to resume", start(*options, "--resume"), None, "no run", 2)
    runner = start(*options)
    until(blocker.exists)
    runner.send_signal(signal.SIGINT)
    verdict("an interrupted run is no success", runner, (2, 0, 2), "INTERRUPTED", 130)
    verdict("other options cannot resume it", start(*options, "--resume", "--slow"), None, "", 2)
    verdict("it is resumed", start(*options, "--resume"), (4, 0, 0), "not repeated")
    print("ok" if runs.read_text() == "\n" else "not ok", "a test that has passed runs once")


def interruption_after_a_failure():
    blocker = SCRATCH / "has-failed"
    write(t_sh=f"{TWO}echo not ok a; touch {blocker}; sleep 100")
    runner = start()
    until(blocker.exists)
    runner.send_signal(signal.SIGINT)
    verdict("an interruption keeps a failure", runner, (0, 1, 1), "t.sh: a", 130)


def changes_before_resuming():
    write(a_sh=TWO + BOTH, b_sh="# RUN: true", c_sh=TWO + BOTH)
    options = ["--journal", "journal", "--resume"]
    start(*options[:2]).communicate()
    (TESTS / "case/a.sh").write_text(TWO + "echo ok a; echo not ok b")
    (TESTS / "case/b.out").write_text("new")
    verdict("changed tests run again", start(*options), (3, 2, 0), "1, of which 0 ran with other")
    (BUILD / "dolc").touch(0o755)
    verdict("results of other programs are counted", start(*options), (3, 2, 0), "of which 1 ran")


def basic_run():
    write(a_sh=TWO + "# LONG\n" + BOTH, b_sh=TWO + "# WAITS: why\n" + BOTH, c_sh=TWO + "# NEEDS: cat\n" + BOTH,
          d_sh=TWO + "have cat && echo ok a; have gcc && echo ok b", e_sh="# RUN: have cat || true")
    verdict("a basic run leaves checks to the gate", start(tier=(), CI="true"), (2, 0, 0), "7 are left to .ci/run")
    verdict("a long run has them", start(CI="true"), (9, 0, 0))


def unit_tests():
    write(t_c=GROUP)
    verdict("a unit test that is not built", start(CI="true"), (0, 1, 0), "not built")
    program = BUILD / "tests/case/t"
    program.parent.mkdir(parents=True)
    program.touch(0o755)
    program.write_text("#!/bin/sh\necho 1..1; echo ok a; echo 1..1; echo ok b")
    verdict("groups in a loop need CHECKS", start(), (2, 1, 0), "declares 1")
    program.write_text("#!/bin/sh\necho 1..1; echo ok a")
    write(t_c=GROUP + GROUP)
    verdict("two groups need CHECKS", start(), None, "CHECKS", 2)
    write(t_c="/* CHECKS: 2 */\n" + GROUP + GROUP)
    verdict("an early exit between two groups", start(), (1, 1, 1), "declares 2")


def report_of_gcc():
    subprocess.run(["gcc", "-fsanitize=address,undefined", "-xc", "-", "-o", BUILD / "overflow"],
                   input=OVERFLOW, text=True, check=True)
    write(t_sh=TWO + "overflow 2>/dev/null; " + BOTH)
    verdict("a hidden report of gcc's UBSan", start(), (2, 1, 0), "UndefinedBehaviorSanitizer")


def main():
    for part in "runner", "bin":
        shutil.copytree(HARNESS / part, TESTS / "harness" / part)
    (SCRATCH / ".ci").mkdir()
    (SCRATCH / ".ci/packages").write_text("jq\n")
    BUILD.mkdir()
    (BUILD / "config.status").write_text('S["DOLC_CFLAGS"]="-fsanitize=address"\nS["CC"]="cc"\n'
                                         'S["DOLC_LDFLAGS"]=""\nS["NODE_TRUE"]="#"\n')
    for name, test, counts, text in CASES:
        write(t_sh=test)
        if isinstance(counts, list):
            verdict(name + " in CI", start(CI="true"), counts[1], text)
        verdict(name, start(), counts[0] if isinstance(counts, list) else counts, text)
    for header in WRONG_HEADERS:
        write(t_sh=header + "\n" + BOTH, other_sh=TWO + BOTH)
        verdict(f"the header {header!r} is refused".replace("#", ""), start(), None, "t.sh", 2)
    basic_run()
    unit_tests()
    report_of_gcc()
    interruption()
    interruption_after_a_failure()
    changes_before_resuming()


main()
