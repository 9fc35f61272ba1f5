# RUN
# CHECKS: 7
# LONG
# Compares DOL with Python's jsonschema on random genes and values: see random_genes.py.
set -u
. "$srcdir/tests/compiler/emit/schema/python.inc"
work=$(mktemp -d "${DOLC_TEST_WORK:-/tmp}/schema-XXXXXX") || exit 2
trap 'rm -rf "$work"' EXIT
cd "$work" || exit 2
"$python" -B "$srcdir/tests/compiler/emit/schema/random_genes.py" jsonschema 0 12
