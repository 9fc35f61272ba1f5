# Sourced by the tests that build generated crates.
here=$srcdir/tests/compiler/emit/rust
export CARGO_TARGET_DIR="${CARGO_TARGET_DIR:-$scratch/target}"
export CARGO_PROFILE_DEV_DEBUG=false CARGO_INCREMENTAL=0
export CARGO_RESOLVER_INCOMPATIBLE_RUST_VERSIONS=fallback
# rustc links without the runtimes of the sanitizers.
[ -z "${DOLC_TEST_SANITIZED:-}" ] || unset CC CFLAGS

skip() {
    echo "$1"
    exit 77
}

[ "$(rustc --version | cut -d . -f 2)" -ge 85 ] || skip "needs rustc 1.85"

# enter DIRECTORY: changes to a crate, and downloads its dependencies unless cargo has them. The
# daemon's lock file pins those that the daemon has too.
enter() {
    cd "$1" && cp "$srcdir/runtime/enr/base/engines/Cargo.lock" . && chmod u+w Cargo.lock || exit 1
    cargo fetch --quiet --offline 2>/dev/null || cargo fetch --quiet ||
        skip "cargo cannot download crates"
}

# check NAME COMMAND...: reports whether the command succeeds.
check() {
    name=$1
    shift
    if "$@"; then echo "ok $name"; else echo "not ok $name"; fi
}

# cargo_test ARGUMENT...: runs Rust tests, and reports each of them.
cargo_test() {
    cargo test --offline "$@" >"$scratch/tested" 2>&1 || {
        cat "$scratch/tested"
        echo "not ok cargo test $*"
    }
    sed -n 's/^test \(.*\) \.\.\. ok$/ok \1/p' "$scratch/tested" | grep . || echo "not ok tests ran"
}

clippy() {
    cargo clippy --quiet --offline "$@" -- -D warnings
}

# sample_crate DIRECTORY: generates the crate of sample.dol and of the table of verdicts.
sample_crate() {
    dolc "$here/sample.dol" "$here/sample/dyn.dol" "$srcdir/tests/compiler/data/wanted.dol" \
        --target rust -o "$1" || exit 1
}
