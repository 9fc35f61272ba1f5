# RUN
# CHECKS: 1
# OPTIONAL
# Checks the seven listings of the ENR architecture document, which are not part of this tree. If
# DOLC_LISTINGS names a folder that contains them, checking them together must give exactly the
# reports in expected.txt: no syntax error, and each fault once, at its line.
set -u
listings=${DOLC_LISTINGS:-}
[ -n "$listings" ] && [ -f "$listings/core.dol" ] || {
    echo "DOLC_LISTINGS does not name the listings"
    exit 77
}
cd "$listings" || exit 2
dolc check --format json core.dol entropy.dol nexus.dol revival.dol septal.dol config.dol chaos.dol \
    >"$scratch/json" 2>"$scratch/err"
python3 "$srcdir/tests/compiler/listings/compare.py" "$srcdir/tests/compiler/listings" "$scratch/json"
