# RUN
# CHECKS: 6
# Machine-readable test output (TAP, JUnit, GitHub), and --filter.
set -u
cd "$srcdir/tests/compiler/testing" || exit 2

dolc test --written --format tap written.dol >"$scratch/tap" 2>"$scratch/err"
[ $? -eq 1 ] && [ ! -s "$scratch/err" ] && echo "ok a failed test gives exit code 1" ||
    echo "not ok exit code of a failed test: $(cat "$scratch/err")"
{
    sed -n 2p "$scratch/tap"
    grep -c '^ok ' "$scratch/tap"
    grep -c '^not ok ' "$scratch/tap"
    grep '# SKIP' "$scratch/tap" | cut -d'#' -f1
} >"$scratch/got"
printf '%s\n' 1..12 6 6 'ok 12 - written: prose ' | diff - "$scratch/got" && echo "ok tap" ||
    echo "not ok tap"

dolc test --written --format junit written.dol | python3 -c '
import sys, xml.etree.ElementTree as tree
suite = tree.parse(sys.stdin).getroot()[0]
cases = suite.findall("testcase")
failed = [c.get("name") for c in cases if c.find("failure") is not None]
assert (len(cases), len(failed)) == (12, 6), (len(cases), failed)
assert suite.get("failures") == "6" and suite.get("skipped") == "1"
assert "compared: 15 with 16" in failed_text if (failed_text := "".join(
    c.find("failure").text for c in cases if c.find("failure") is not None)) else False
' && echo "ok junit" || echo "not ok junit"

dolc test --written --format github written.dol >"$scratch/github"
[ "$(grep -c '^::error file=written.dol,line=' "$scratch/github")" -eq 6 ] && echo "ok github" ||
    echo "not ok github: $(cat "$scratch/github")"

dolc test --written --filter 'written: a system' written.dol >"$scratch/one"
[ $? -eq 0 ] && [ "$(cat "$scratch/one")" = "1 passed, 0 failed, 0 not run" ] && echo "ok filter" ||
    echo "not ok filter: $(cat "$scratch/one")"

dolc check --format tap written.dol 2>"$scratch/err"
[ $? -eq 2 ] && grep -q "is for the results of 'dolc test'" "$scratch/err" &&
    echo "ok tap is for tests" || echo "not ok tap with another command"
