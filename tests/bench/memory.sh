#!/bin/sh
# Measures searches in the memory at 1,000 and 100,000 notes, beside plain SQLite.
# usage: memory.sh BUILDDIR SRCDIR
set -eu
builddir=$(cd "$1" && pwd) srcdir=$(cd "$2" && pwd)
echo "Memory:"
"$builddir/enr" memory --help >/dev/null 2>&1 || { echo "  skipped, enr memory is not built"; exit 0; }
export builddir srcdir PATH="$builddir:$PATH" ENR_TEST_TIMEOUT_S=600
cd "$srcdir/tests"
# Without -P, the script would hide the package of the same name.
PYTHONPATH=harness:runtime/enr python3 -BP bench/memory.py
