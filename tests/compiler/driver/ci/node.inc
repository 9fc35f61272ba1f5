# For scripts that need the packages of this folder: $modules, or skips. DOLC_CI_MODULES names a folder
# that has them already.
modules=${DOLC_CI_MODULES:-$scratch/node_modules}
if [ -z "${DOLC_CI_MODULES:-}" ]; then
    cp "$srcdir"/tests/compiler/driver/ci/package*.json "$scratch"
    (cd "$scratch" && npm ci --legacy-peer-deps --ignore-scripts --no-audit --no-fund >npm.log 2>&1) ||
        { echo "npm cannot install what tests/compiler/driver/ci needs"; exit 77; }
fi
