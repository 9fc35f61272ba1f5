# RUN
# SLOW
# NEEDS: enr:gateway python3
# Tests the gateway with the official OpenAI clients for Python and JavaScript.
set -u
packages=${DOLC_OPENAI:-$scratch/packages}
if [ -z "${DOLC_OPENAI:-}" ]; then
    rm -rf "$packages"
    python3 -m pip install --quiet --no-deps --target "$packages" \
        -r "$srcdir/tests/runtime/enr/gateway/requirements.txt" >"$scratch/pip.log" 2>&1 ||
        { echo "pip cannot install the package openai"; exit 77; }
fi
export PYTHONDONTWRITEBYTECODE=1
PYTHONPATH=$packages python3 "$srcdir/tests/runtime/enr/gateway/client.py" "$scratch/work"

command -v npm >/dev/null || exit 0
if (mkdir -p "$scratch/npm" && cd "$scratch/npm" && cp "$srcdir/tests/runtime/enr/gateway/package.json" . &&
    npm install --no-audit --no-fund --ignore-scripts) >"$scratch/npm.log" 2>&1; then
    cp "$srcdir/tests/runtime/enr/gateway/client.mjs" "$scratch/npm/"
    python3 "$srcdir/tests/runtime/enr/gateway/javascript.py" "$scratch/work" "$scratch/npm/client.mjs"
else
    echo "# npm cannot install the package openai"
fi
