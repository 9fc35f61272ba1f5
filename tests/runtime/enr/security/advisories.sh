# RUN
# BUILD: optimized
# CHECKS: 1
# OPTIONAL: cargo-audit
# Checks Cargo.lock against a local copy of the RustSec advisory database, which `cargo audit`
# downloads. runtime/enr/base/engines/.cargo/audit.toml lists the accepted advisories.
set -u
database=${RUSTSEC_DATABASE:-${CARGO_HOME:-$HOME/.cargo}/advisory-db}
[ -d "$database/crates" ] || { echo "no advisory database in $database"; exit 77; }
cd "$srcdir/runtime/enr/base/engines" || exit 1
cargo-audit audit --db "$database" --no-fetch --stale --no-yanked || printf 'not '
echo "ok no crate has an unreviewed advisory"
