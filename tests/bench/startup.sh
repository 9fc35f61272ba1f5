#!/bin/sh
# Measures the time to start: the median of 200 runs of `dolc --version`, compared with /bin/true,
# and the time until the first answer of `dolc eval`, compared with `dolc check` of the same files.
# usage: startup.sh BUILDDIR SRCDIR
set -eu
. "$2/tests/bench/size.inc"
python3 - "$1/dolc" "$2/specs/enr" "$(pick 200 3)" <<'PY'
import subprocess, sys, time
def median(*command):
    times = []
    for _ in range(int(sys.argv[3])):
        t = time.perf_counter()
        subprocess.run(command, stdout=subprocess.DEVNULL, check=True)
        times.append(time.perf_counter() - t)
    return sorted(times)[len(times) // 2] * 1e3
base, own = median("/bin/true"), median(sys.argv[1], "--version")
print(f"start: dolc --version {own:.2f} ms, /bin/true {base:.2f} ms, difference {own - base:.2f} ms")
check = median(sys.argv[1], "check", sys.argv[2])
answer = median(sys.argv[1], "eval", sys.argv[2], "-e", "enr.core.Credits::zero()")
print(f"start: dolc eval on specs/enr {answer:.1f} ms, {answer / check:.2f} times dolc check")
PY
