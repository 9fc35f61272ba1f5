# RUN
# CHECKS: 48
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
BOTH = "echo ok a; echo ok b"
SANITIZER = 'echo use-after-free >"${ASAN_OPTIONS##*log_path=}.7"; ' + BOTH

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
    ("a missing program", TWO + "# NEEDS: no-such\n" + BOTH, [(0, 0, 2), (0, 1, 1)], "no-such"),
    ("a missing part", TWO + "# NEEDS: enr:node\n" + BOTH, [(0, 0, 2), (0, 1, 1)], "enr:node"),
    ("exit code 77", TWO + "echo ok a; echo why; exit 77", [(1, 0, 1), (1, 1, 0)], "why"),
    ("a skipped check", TWO + "echo ok a; echo 'ok b # SKIP why'", [(1, 0, 1), (1, 1, 0)], "why"),
    ("a skip in lower case", TWO + "echo ok a; echo 'ok b # skip'", (1, 0, 1), ""),
    ("have", TWO + "have no-such && echo ok a; echo ok b", [(1, 0, 1), (1, 1, 0)], "no-such"),
    ("an optional program", TWO + "# OPTIONAL: no-such\n" + BOTH, [(0, 0, 2)] * 2, "no-such"),
    ("a SLOW test", TWO + "# SLOW\n" + BOTH, [(0, 0, 2)] * 2, "check-all"),
    ("SLOW checks", TWO + "# SLOW-CHECKS: 3\n" + BOTH, [(2, 0, 3)] * 2, "check-all"),
    ("a sanitizer's report", TWO + SANITIZER, (2, 1, 0), "use-after-free"),
    ("a report on stderr", TWO + "echo 'a.c:1:2: runtime error: x'; " + BOTH, (2, 1, 0), ""),
    ("a golden test passes", "# RUN: true", (1, 0, 0), ""),
    ("output without a golden", "# RUN: echo surprise", (0, 1, 0), "+surprise"),
    ("a wrong exit code", "# RUN: true\n# EXIT: 1", (0, 1, 0), "instead of exit code 1"),
]
WRONG_HEADERS = [TWO + "# NEDS: jq", TWO + "# NEEDS jq", TWO + "# NEEDS: enr:nod", "#RUN",
                 "# CHECKS: 2", "true\n" + TWO, "# RUN: true\n# CHECKS: 2", "# run",
                 TWO + "# Needs: jq"]


def write(**tests):
    shutil.rmtree(TESTS / "case", ignore_errors=True)
    (TESTS / "case").mkdir()
    for name, text in tests.items():
        (TESTS / "case" / name.replace("_", ".")).write_text(text + "\n")


def start(*arguments, **environment):
    return subprocess.Popen([*RUNNER, "case", *arguments], cwd=BUILD, env=ENVIRONMENT | environment,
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


def main():
    for part in "runner", "bin":
        shutil.copytree(HARNESS / part, TESTS / "harness" / part)
    BUILD.mkdir()
    (BUILD / "config.status").write_text('S["DOLC_CFLAGS"]="-fsanitize=address"\nS["CC"]="cc"\n'
                                         'S["DOLC_LDFLAGS"]=""\nS["NODE_TRUE"]="#"\n')
    for name, test, counts, text in CASES:
        write(t_sh=test)
        if isinstance(counts, list):
            verdict(name + " in CI", start(CI="true"), counts[1], text)
        verdict(name, start(), counts[0] if isinstance(counts, list) else counts, text)
    write(t_c="int main(void) { return cmocka_run_" + "group_tests(0, 0, 0); }")
    verdict("a unit test that is not built", start(CI="true"), (0, 1, 0), "not built")
    for header in WRONG_HEADERS:
        write(t_sh=header + "\n" + BOTH, other_sh=TWO + BOTH)
        verdict(f"the header {header!r} is refused".replace("#", ""), start(), None, "t.sh", 2)
    interruption()


main()
