# RUN
# SLOW
# NEEDS: enr:gateway namespaces jq python3 tcpdump llama-server ollama hf
# Like joined.sh, with llama.cpp, Ollama and SmolLM2. `hf` is the command of huggingface_hub.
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

working_calls() { # machine port
    on "$1" python3 -B runtime/enr/gateway/libraries.py "http://127.0.0.1:$2" smol 2>"$scratch/out"
}

check_clients() {
    python3 -c 'import agents, anthropic, langchain_openai, ollama' 2>/dev/null ||
        { echo "# the packages that libraries.py needs are missing"; return; }
    { working_calls 1 8080; working_calls 2 11434; } | sort -u >"$scratch/direct"
    working_calls 3 7948 | sort >"$scratch/routed"
    [ -s "$scratch/direct" ] && [ -z "$(comm -23 "$scratch/direct" "$scratch/routed")" ]
    verdict "every call that works with either engine works through the gateway" $?
    echo "# $(wc -l <"$scratch/direct") calls work directly, and $(wc -l <"$scratch/routed") through the gateway"
}
. runtime/enr/gateway/joined.inc
