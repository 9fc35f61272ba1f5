# RUN
# CHECKS: 16
# SLOW
# DOWNLOADS
# NEEDS: enr:gateway npm
# Tests the gateway with the official OpenAI clients for Python and JavaScript.
set -u
packages=${DOLC_OPENAI:-$scratch/packages}
if [ -z "${DOLC_OPENAI:-}" ]; then
    rm -rf "$packages"
    python3 -m pip install --quiet --no-deps --target "$packages" \
        -r "$srcdir/tests/runtime/enr/gateway/requirements.txt" >"$scratch/pip.log" 2>&1 ||
        { echo "pip cannot install the package openai"; exit 77; }
fi
if (mkdir -p "$scratch/npm" && cd "$scratch/npm" && cp "$srcdir/tests/runtime/enr/gateway/package.json" . &&
    npm install --no-audit --no-fund --ignore-scripts) >"$scratch/npm.log" 2>&1; then
    cp "$srcdir/tests/runtime/enr/gateway/client.mjs" "$scratch/npm/"
    export CLIENT_MJS="$scratch/npm/client.mjs"
else
    echo "npm cannot install the package openai"
    exit 77
fi
PYTHONPATH=harness:runtime/enr:$packages python3 -B runtime/enr/gateway/official.py
