#!/bin/sh
# RUN
# CHECKS: 264
# SLOW
# NEEDS: cargo
# NEEDS: cargo-clippy
# The specification of ENR builds as a crate, whose functions give the results of the ENR vectors.
set -u
. "$srcdir/tests/compiler/emit/rust/cargo.inc"
. "$srcdir/tests/harness/enr.inc"
. "$srcdir/tests/harness/values.sh"

dolc "$srcdir/specs/enr" --target rust -o "$scratch/alone" || exit 1
enter "$scratch/alone"
mkdir tests
cp "$here/enr.rs" tests
cargo_test --test enr
check "clippy accepts specs/enr" clippy

# The vectors also use the ledger and other modules. Each expression becomes a function.
table=$srcdir/tests/specs/enr/vectors.tsv prefix=enr
grep -v '^#' "$table" | cut -f 6 >"$scratch/expressions"
set --
while IFS= read -r expression; do
    set -- "$@" -e "$expression"
done <"$scratch/expressions"
# shellcheck disable=SC2086
dolc compile $enr_corpus "$@" --target rust -Wno-not-in-package -o "$scratch/vectors" || exit 1
# shellcheck disable=SC2086
dolc eval $enr_corpus "$@" >"$scratch/evaluated"

enter "$scratch/vectors"
mkdir examples
awk 'BEGIN { print "fn main() -> Result<(), Box<dyn std::error::Error>> {" }
    { print "    println!(\"{}\", enr::dol::to_json(&enr::expressions::e" NR "()?)?);" }
    END { print "    Ok(())\n}" }' "$scratch/expressions" >examples/vectors.rs
cargo run --quiet --offline --example vectors >"$scratch/computed" || exit 1
compare_values "$scratch/computed"
check "Rust gives the same as the evaluator, to the bit" diff "$scratch/evaluated" "$scratch/computed"
