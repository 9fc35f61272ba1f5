#!/bin/sh
# RUN
# CHECKS: 18
# LONG
# NEEDS: cargo
# Builds a generated crate, and runs api.rs and the table of verdicts on it.
set -u
. "$srcdir/tests/compiler/emit/rust/cargo.inc"

sample_crate "$scratch/sample"
enter "$scratch/sample"
mkdir tests
cp "$here/api.rs" "$here/verdicts.rs" tests
cargo_test --test api --test verdicts

# A symbol without the crate's prefix would clash with that of another generated crate.
library=$(cargo build --offline --quiet --message-format json |
    sed -n 's/.*"build-script-executed".*"out_dir":"\([^"]*sample-[^"]*\)".*/\1/p')/libdol_program.a
nm -g --defined-only "$library" | awk 'NF == 3 { print $3 }' >"$scratch/symbols"
check "the C code defines symbols" grep -q '_dol_decode$' "$scratch/symbols"
check "every symbol has the prefix" sh -c '! grep -vE "^sample_[0-9a-f]{12}_" "$0"' "$scratch/symbols"
