"""Turns the output of a test into counts of checks."""
import dataclasses
import difflib
import re

from catalog import Kind

SKIP_CODE = 77  # as in Automake
# Checks that are left out for these reasons belong to a longer command, and do not count as skipped.
LEFT_TO_GATE, LEFT_TO_CHECK_ALL = DEFERRALS = "left to .ci/run", "left to make check-all"


@dataclasses.dataclass
class Result:
    name: str
    passed: int = 0
    failures: list = dataclasses.field(default_factory=list)
    skips: list = dataclasses.field(default_factory=list)  # pairs of a count and a reason
    wall_s: float = 0
    cpu_s: float = 0
    output: str = ""

    @property
    def skipped(self):
        return sum(count for count, _ in self.skips)

    @property
    def checks(self):
        return self.passed + len(self.failures) + self.skipped

    def forbid_skips(self):
        """Turns one check of each skip into a failure."""
        self.failures += [f"{reason} (with CI=true, this skip is a failure)"
                          for _, reason in self.skips if reason not in DEFERRALS]
        self.skips = [(rest, reason) for count, reason in self.skips
                      if (rest := count - (reason not in DEFERRALS))]


def skipped(test, reason):
    """Returns the result of a test that does not start."""
    slow = [(test.slow_checks, LEFT_TO_CHECK_ALL if reason in DEFERRALS else reason)]
    return Result(test.name, skips=[(test.checks or 1, reason)] + slow * bool(test.slow_checks))


def interrupted(test, output):
    """Returns the result of a test that was stopped. Only its failures count, because a test that
    has passed some checks may still fail as a whole."""
    failures = [] if test.kind is Kind.GOLDEN else count_checks(test, output).failures
    rest = (test.checks or 1) + test.slow_checks - len(failures)
    skips = [(rest, "the run was interrupted")] if rest > 0 else []
    return Result(test.name, failures=failures, skips=skips, output=output)


def describe_exit(test, code):
    if code is None:
        return f"timeout after {test.timeout_s / 60:g} minutes"
    return f"killed by signal {-code}" if code < 0 else f"exit code {code}"


def count_checks(test, output):
    """Counts the lines `ok NAME`, `not ok NAME` and `ok NAME # SKIP REASON`, which are TAP's."""
    result = Result(test.name, output=output)
    for negation, text in re.findall(r"^(not )?ok(?: (.*))?$", output, re.M):
        name, is_skipped, reason = re.sub(r"(?i)# *skip\w*", "# SKIP", text).partition("# SKIP")
        # cmocka writes "not ok" for a skipped test.
        if is_skipped and (not negation or test.kind is Kind.UNIT):
            result.skips.append((1, f"{name.strip()}: {reason.strip()}"))
        elif negation:
            result.failures.append(text)
        else:
            result.passed += 1
    # Output without a final newline must not hide the failure that is printed after it.
    result.failures += re.findall(r"\wnot ok (.*)$", output, re.M)
    result.failures += re.findall(r"^Bail out!.*$", output, re.M)
    return result


def expected_checks(test, output, is_slow):
    if test.checks is not None:
        return test.checks + (test.slow_checks if is_slow else 0)
    plan = test.kind is Kind.UNIT and re.search(r"^1\.\.(\d+)$", output, re.M)
    return int(plan[1]) if plan else 0


def reason_to_skip(output, omission):
    """Returns why a test has exited with SKIP_CODE."""
    last = output.rstrip().rpartition("\n")[2]
    if omission == LEFT_TO_GATE or last in omission or last.startswith(("ok ", "not ok ")):
        last = ""
    return "; ".join(filter(None, [omission, last])) or "no reason"


def judge_checks(test, output, code, omission, has_left_early, is_slow):
    """Returns the result of a script or a unit test. `code` is None after a timeout. `omission`
    is the test's reason for leaving out checks, if it has given one."""
    result = count_checks(test, output)
    expected = expected_checks(test, output, is_slow)
    if result.checks < expected and not result.failures:
        # A missing check may be a failure in the middle of a line, which must not become a skip.
        result.failures += re.findall(r".not ok (.*)$", output, re.M)
    missing = expected - result.checks
    if code == SKIP_CODE:
        result.skips.append((max(missing, 1), reason_to_skip(output, omission)))
        return result
    if code is None or code != 0 and not result.failures:
        result.failures.append(describe_exit(test, code))
    elif omission and missing > 0 and has_left_early and not result.failures:
        result.failures.append("it has left out checks and exited before its last line; "
                               f"to skip the remaining checks, exit with {SKIP_CODE}")
    elif omission and missing >= 0 and expected:
        result.skips.append((max(missing, 1), omission))
        return result
    elif not result.failures and (missing or not expected):
        result.failures.append(f"the number of checks is {result.checks}, but it declares "
                               f"{expected}; if that is intended, --bless writes its CHECKS line")
    if missing > 0:
        result.skips.append((missing, "not reached"))
    return result


def declare_checks(test, count, is_slow):
    """Rewrites the number of checks in the header of a script."""
    marker = "CHECKS"
    if is_slow and test.slow_checks:
        marker, count = "SLOW-CHECKS", count - test.checks
        test.slow_checks = count
    else:
        test.checks = count
    old = test.path.read_text()
    new, found = re.subn(rf"^# {marker}: .*$", f"# {marker}: {count}", old, 1, re.M)
    if not found:
        new = re.sub(r"^# RUN$", f"# RUN\n# {marker}: {count}", old, 1, re.M)
    if new != old:
        test.path.write_text(new)
        print(f"{test.name}: {marker} is now {count}; check that the script ran to its end")


def visible(data):
    """Returns lines that also show invalid bytes, carriage returns and a missing final newline."""
    *lines, rest = data.decode(errors="backslashreplace").replace("\r", "\\r").split("\n")
    return [line + "\n" for line in lines] + ([rest + " (no newline)\n"] if rest else [])


def difference(golden, actual):
    """Returns a diff of a golden file, which may be missing, and the actual bytes."""
    wanted = golden.read_bytes() if golden.exists() else b""
    if wanted == actual:
        return ""
    lines = difflib.unified_diff(visible(wanted), visible(actual), str(golden), "actual")
    return "".join(lines) or "they differ in how a byte is escaped\n"


def judge_golden(test, streams, code, omission, bless):
    """Returns the result of a golden test. `streams` maps the goldens' suffixes to the output.
    The test is one check, so it has not passed if something is missing for a part of it."""
    problems, output = [], ""
    if code != test.exit_code:
        problems.append(f"{describe_exit(test, code)} instead of exit code {test.exit_code}")
    for suffix, actual in streams.items():
        golden = test.path.with_suffix(suffix)
        if bless and code == test.exit_code:
            golden.write_bytes(actual) if actual else golden.unlink(missing_ok=True)
        elif diff := difference(golden, actual):
            problems.append(f"the output differs from {golden.name}" if golden.exists() else
                            f"there is output, but no {golden.name}, which --bless would write")
            output += diff
    if problems:
        return Result(test.name, failures=["; ".join(problems)], output=output)
    return Result(test.name, passed=1) if omission in ("", LEFT_TO_GATE) else skipped(test, omission)
