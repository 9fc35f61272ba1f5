#!/bin/sh
# Fetches a file over a link that tc limits to 100 Mbit/s. Measures the share of the link that the
# transfer gets, and the latency of requests on the same link meanwhile. Needs root.
# usage: files.sh BUILDDIR SRCDIR
set -eu
builddir=$(cd "$1" && pwd) srcdir=$(cd "$2" && pwd)
echo "Files:"
"$builddir/enr" file --help >/dev/null 2>&1 || { echo "  skipped, enr node is not built"; exit 0; }
command -v tc >/dev/null && unshare --net true 2>/dev/null ||
    { echo "  skipped, needs tc and the privilege to create namespaces"; exit 0; }
export PATH="$builddir:$PATH"
cd "$srcdir/tests"
# Without -P, the script would hide the package of the same name.
PYTHONPATH=harness:runtime/enr exec unshare --net python3 -BP bench/files.py
