# RUN
# SLOW
# NEEDS: enr:gateway namespaces jq python3 ss micromamba g++
# Like split.sh, with llama.cpp and SmolLM2-135M. install.inc fetches them, unless $ENR_TEST_LLAMA is
# a directory in which it has already done so.
llama=${ENR_TEST_LLAMA:-$scratch/llama}
[ -f "$llama/smol.gguf" ] || sh runtime/enr/inference/install.inc "$llama" >"$scratch/install" 2>&1 ||
    { echo "cannot install llama.cpp and the model: $(tail -n 1 "$scratch/install")"; exit 77; }
. runtime/enr/cluster/nodes.inc

# The programs run as nobody, who may be unable to enter the build directory.
programs=/run/programs model=$llama/smol.gguf context=512 budget_mb=95
mkdir -m 755 $programs /run/llama
mount --bind "$llama" /run/llama
export_paths='export LD_LIBRARY_PATH=/run/llama/conda/lib GGML_BACKEND_PATH=/run/llama/libggml-rpc.so'
printf '#!/bin/sh\n%s\nLD_PRELOAD=/run/llama/early.so exec /run/llama/conda/bin/llama-server "$@"\n' \
    "$export_paths" >$programs/llama-server
printf '#!/bin/sh\n%s\nexec /run/llama/rpc-server "$@"\n' "$export_paths" >$programs/rpc-server
chmod 755 $programs/*

# The new head reads the first part as a prompt, in batches, which rounds differently. So the rest
# of the text may differ, but it has about the same length, and does not start over.
is_continuation() { # BEFORE ANSWER EXPECTED
    cmp -s "$2" "$3" && echo "# the continued answer equals the uninterrupted one"
    cmp -n "$(wc -c <"$1")" "$2" "$3" >"$scratch/out" &&
        [ "$(wc -w <"$2")" -ge $(($(wc -w <"$3") * 3 / 4)) ] &&
        [ "$(grep -oF "$(head -c 20 "$3")" "$2" | wc -l)" = 1 ]
}
. runtime/enr/inference/split.inc
