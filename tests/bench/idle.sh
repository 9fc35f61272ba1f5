#!/bin/sh
# Measures what an idle follower of three costs in an hour, beside a follower of etcd.
# The network has just made payments, so this is the hour until their redistribution, in which voters
# write once a minute. Later hours have no writes; see tests/runtime/enr/lifecycle/age.py.
#   BENCH_SECONDS=60
# usage: idle.sh BUILDDIR SRCDIR
set -eu
build=$(cd "$1" && pwd) src=$(cd "$2" && pwd)
echo "an idle follower of three, per hour:"
"$build/enr" dev up --help >/dev/null 2>&1 || { echo "  skipped, enr node is not built"; exit 0; }
ENR=$build/enr PYTHONPATH=$src/tests/harness python3 -B "$src/tests/bench/idle.py"
