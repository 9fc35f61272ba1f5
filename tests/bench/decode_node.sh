#!/bin/sh
# Measures the time from JSON bytes to a validated JavaScript value: with a generated package, with
# zod, and with ajv.
# usage: decode_node.sh BUILDDIR SRCDIR
set -eu
build=$1 src=$2
here=$src/tests/bench/c
work=$(mktemp -d "${TMPDIR:-/tmp}/dolc-bench.XXXXXX")
trap 'rm -rf "$work"' EXIT

. "$here/peers.inc"
if [ -n "$no_peers" ]; then
    echo "decode_node.sh: skipped, $no_peers"
elif ! "$build/dolc" compile "$src/docs/examples/orders/orders.dol" --target wasm --emit js \
    -o "$work/orders.wasm"; then
    echo "decode_node.sh: skipped, no WASM target"
else
    cp "$src/tests/bench/decode_node.mjs" "$work"
    ln -s "$peers/node_modules" "$work"
    node "$work/decode_node.mjs"
fi
