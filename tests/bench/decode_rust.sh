#!/bin/sh
# Measures the time from JSON bytes to a validated Rust value: with a generated crate, and with
# serde_json and the same rules written by hand.
# usage: decode_rust.sh BUILDDIR SRCDIR
set -eu
build=$1 src=$2
export DOLC_STDLIB=$src/stdlib
if ! command -v cargo >/dev/null; then
    echo "decode_rust.sh: skipped, because cargo is missing"
    exit 0
fi
work=$(mktemp -d "${TMPDIR:-/tmp}/dolc-bench.XXXXXX")
trap 'rm -rf "$work"' EXIT

cp -R "$src/tests/bench/decode_rust/." "$work"
chmod -R u+w "$work"
"$build/dolc" "$src/docs/examples/orders/orders.dol" --target rust -o "$work/orders"
cd "$work"
export CARGO_RESOLVER_INCOMPATIBLE_RUST_VERSIONS=fallback
if ! cargo fetch --quiet; then
    echo "decode_rust.sh: skipped, because cargo cannot download crates"
    exit 0
fi
cargo run --quiet --release
