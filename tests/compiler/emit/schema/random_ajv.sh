# RUN
# CHECKS: 7
# SLOW
# NEEDS: python3 node npm
# Compares DOL with ajv on random genes and values: see random_genes.py.
set -u
work=$(mktemp -d "${DOLC_TEST_WORK:-/tmp}/schema-XXXXXX") || exit 2
trap 'rm -rf "$work"' EXIT
cd "$work" || exit 2
if ! npm install --prefix . --ignore-scripts ajv@8.17.1 >npm.log 2>&1; then
    echo "npm cannot install ajv"
    exit 77
fi
NODE_PATH=$work/node_modules \
    python3 -B "$srcdir/tests/compiler/emit/schema/random_genes.py" ajv 1000 21
