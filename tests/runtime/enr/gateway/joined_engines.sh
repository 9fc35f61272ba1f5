# RUN
# SLOW
# NEEDS: jq python3 tcpdump llama-server ollama hf
# Like joined.sh, with llama.cpp, Ollama and SmolLM2. `hf` is the command of huggingface_hub.
enr gateway --help >/dev/null 2>&1 || { echo "enr gateway is not in this build"; exit 77; }
[ -d "$scratch/smol" ] ||
    hf download HuggingFaceTB/SmolLM2-135M-Instruct config.json generation_config.json \
        model.safetensors tokenizer.json tokenizer_config.json --local-dir "$scratch/smol" ||
    { echo "cannot download the model"; exit 77; }
. runtime/enr/cluster/nodes.inc

# Ollama converts the weights to GGUF, which llama.cpp then reads too.
start_engines() {
    on 2 ollama serve >"$scratch/ollama" 2>&1 &
    printf 'FROM %s\nPARAMETER num_thread 1\n' "$scratch/smol" >"$scratch/Modelfile"
    eventually on 2 ollama list >"$scratch/out" 2>&1 &&
        on 2 ollama create smol -f "$scratch/Modelfile" >"$scratch/out" 2>&1 &&
        ln -s "$(on 2 ollama show smol --modelfile | sed -n 's/^FROM //p')" "$scratch/smol.gguf" ||
        return 1
    on 1 llama-server -m "$scratch/smol.gguf" --threads 1 >"$scratch/llama" 2>&1 &
}
. runtime/enr/gateway/joined.inc
