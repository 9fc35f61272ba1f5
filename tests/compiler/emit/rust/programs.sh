#!/bin/sh
# RUN
# CHECKS: 23
# SLOW
# NEEDS: cargo
# NEEDS: cargo-clippy
# NEEDS: valgrind
# Builds programs that depend on generated crates: the example of the documentation, and consumer/,
# which links two crates, tests serde and fuzzes the readers.
set -u
. "$srcdir/tests/compiler/emit/rust/cargo.inc"

cp -R "$srcdir/docs/examples/orders" "$here/consumer" "$scratch"
chmod -R u+w "$scratch/orders" "$scratch/consumer"

cd "$scratch/orders/rust" || exit 1
dolc ../orders.dol --target rust -o orders || exit 1
enter .
cargo run --quiet --offline <orders.jsonl >"$scratch/priced" 2>&1
check "the example fails for invalid orders" test $? = 1
check "the example prices and rejects orders" diff "$here/example.txt" "$scratch/priced"
check "clippy accepts the example" clippy -p checkout -p orders

sample_crate "$scratch/sample"
enter "$scratch/consumer"
cp "$here/api.rs" "$here/verdicts.rs" tests
# The functions in the how-to guide become a library, which clippy checks below.
awk 'BEGIN { print "#![allow(dead_code)]" } /^```/ { on = $0 == "```rust"; next } on' \
    "$srcdir/docs/dol/how-to/rust.md" >src/lib.rs
cargo_test --test serde
check "clippy accepts the crates with serde" clippy -p consumer -p sample -p orders
check "rustdoc accepts the crates" env RUSTDOCFLAGS='-D warnings' \
    cargo doc --quiet --offline --no-deps -p sample -p orders
check "documentation is not run as tests" cargo test --quiet --offline --doc -p sample

memcheck="valgrind -q --error-exitcode=9 --leak-check=full --errors-for-leak-kinds=definite,indirect"
memcheck="$memcheck --show-leak-kinds=definite,indirect"
runner="target.'cfg(all())'.runner='$memcheck'"
check "changed texts cause no crash" cargo run --quiet --offline -- 200000
check "changed texts cause no leak" cargo run --quiet --offline --config "$runner" -- 3000
check "the interface causes no memory error" \
    cargo test --quiet --offline --config "$runner" --test api
cargo_test --test serde --features serde_json/arbitrary_precision | sed 's/$/ (arbitrary precision)/'
