# RUN
# WAITS
# SLOW
# NEEDS: python3 llama-server
# A real provider: the server of llama.cpp (for example from conda-forge) with a model that tiny.py writes.
set -u
enr gateway --help >/dev/null 2>&1 || { echo "enr gateway is not in this build"; exit 77; }
python3 -m pip install --quiet --no-deps --target "$scratch/packages" -r "$srcdir/tests/runtime/enr/gateway/requirements.txt" \
    gguf==0.19.0 numpy==2.4.6 >"$scratch/pip.log" 2>&1 || { echo "pip cannot install openai and gguf"; exit 77; }
export PYTHONDONTWRITEBYTECODE=1 PYTHONPATH="$scratch/packages"
python3 "$srcdir/tests/runtime/enr/gateway/tiny.py" "$scratch/tiny.gguf" || exit 1
python3 "$srcdir/tests/runtime/enr/gateway/llama.py" "$scratch/work" "$scratch/tiny.gguf"
