#!/bin/sh
# Measures how long a joined node takes to be alive at every other node, with real processes, and
# fails if that takes two seconds.
# usage: join.sh BUILDDIR SRCDIR
set -eu
"$1/enr" dev up --help >/dev/null 2>&1 || { echo "join: skipped, enr node is not built"; exit 0; }
ENR=$1/enr PYTHONPATH=$2/tests/harness python3 -B "$2/tests/bench/join.py"
