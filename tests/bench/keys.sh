#!/bin/sh
# Measures how long real nodes take to refuse a blocked API key and an ended share.
# usage: keys.sh BUILDDIR SRCDIR
set -eu
builddir=$(cd "$1" && pwd) srcdir=$(cd "$2" && pwd)
echo "API keys and partners:"
"$builddir/enr" run --help >/dev/null 2>&1 || { echo "  skipped, the gateway is not built"; exit 0; }
export PATH="$builddir:$PATH"
cd "$srcdir/tests"
# Without -P, the script would hide the package of the same name.
PYTHONPATH=harness:runtime/enr python3 -BP bench/keys.py
