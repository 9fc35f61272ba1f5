#!/bin/sh
# Measures the cold start, host calls and filters of Spirits, beside wasmtime (pip install wasmtime).
# usage: spirits.sh BUILDDIR SRCDIR
set -eu
builddir=$(cd "$1" && pwd) srcdir=$(cd "$2" && pwd)
echo "Spirits:"
"$builddir/enr" spirit --help >/dev/null 2>&1 || { echo "  skipped, enr spirit is not built"; exit 0; }
command -v wat2wasm >/dev/null || { echo "  skipped, no wat2wasm"; exit 0; }
export builddir srcdir PATH="$builddir:$PATH"
cd "$srcdir/tests"
# Without -P, the script would hide the package of the same name.
PYTHONPATH=harness:runtime/enr python3 -BP bench/spirits.py
