# RUN
# CHECKS: 1
# SLOW
# DOWNLOADS
# NEEDS: enr:gateway
# The official MCP client stores notes through one node, and finds them by meaning through another,
# with all-MiniLM-L6-v2. $DOLC_MCP may name a directory with the packages of requirements.txt.
set -u
export PYTHONPATH=harness:runtime/enr
packages=${DOLC_MCP:-$scratch/packages}
[ -n "${DOLC_MCP:-}" ] ||
    python3 -m pip install --quiet --upgrade --target "$packages" -r runtime/enr/memory/requirements.txt \
        >"$scratch/pip.log" 2>&1 || { echo "pip cannot install mcp and onnxruntime"; exit 77; }
export PYTHONPATH="$PYTHONPATH:$packages" MINILM="$scratch/minilm"
python3 -B -c 'import sys, huggingface_hub as hub
for name in "tokenizer.json", "onnx/model.onnx":
    hub.hf_hub_download("Xenova/all-MiniLM-L6-v2", name, local_dir=sys.argv[1])' "$MINILM" \
    >"$scratch/hub.log" 2>&1 || { echo "cannot download the model"; exit 77; }
python3 -B runtime/enr/memory/meaning.py
