#!/bin/sh
# Compares `dolc prove` with Spin and with the simulator of Quint on the same protocols: states per
# second, and the time to find the planted bug.
# usage: explore.sh BUILDDIR SRCDIR
set -eu
build=$(cd "$1" && pwd) src=$(cd "$2" && pwd)
here=$src/tests/bench/explore
work=$(mktemp -d "${TMPDIR:-/tmp}/dolc-bench.XXXXXX")
trap 'rm -rf "$work"' EXIT
. "$src/tests/bench/c/peers.inc"

quint=$peers/node_modules/.bin/quint
if [ -n "$no_peers" ]; then
    echo "explore: Quint: skipped, $no_peers"
    quint=
fi
PYTHONPATH=$src/tests/harness python3 -B "$here/compare.py" \
    "$build/dolc" "$src/docs/examples/protocols" "$quint"
