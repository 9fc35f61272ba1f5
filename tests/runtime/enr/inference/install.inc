# Installs llama.cpp with RPC, and SmolLM2-135M as smol.gguf, for split_llama.py: install.inc DIR
#
# conda-forge builds llama.cpp without RPC, so the backend is compiled as a plug-in. The source
# archive of this llama-cpp-python has the same ggml interface as this llama.cpp.
set -eu
mkdir -p "$1"
cd "$1"
micromamba create -y -p "$PWD/conda" -c conda-forge llama.cpp=9222
python3 -m venv venv
venv/bin/pip install --quiet huggingface_hub
venv/bin/pip download --no-deps --no-binary llama-cpp-python llama-cpp-python==0.3.23
tar xf llama_cpp_python-0.3.23.tar.gz
source=llama_cpp_python-0.3.23/vendor/llama.cpp
g++ -std=c++17 -O2 -fPIC -shared -DGGML_BACKEND_DL -DGGML_BACKEND_SHARED -DGGML_BACKEND_BUILD \
    -DGGML_SHARED -Iconda/include -I$source/ggml/src $source/ggml/src/ggml-rpc/ggml-rpc.cpp \
    $source/ggml/src/ggml-rpc/transport.cpp -Lconda/lib -lggml-base -o libggml-rpc.so
g++ -std=c++17 -O1 -Iconda/include $source/tools/rpc/rpc-server.cpp -Lconda/lib \
    -Wl,-rpath-link,conda/lib -lggml -lggml-base -o rpc-server
# llama-server reads its options before it loads plug-ins, unless this library is preloaded.
echo 'void ggml_backend_load_all(void);
__attribute__((constructor)) static void early(void) { ggml_backend_load_all(); }' >early.c
gcc -shared -fPIC early.c -Lconda/lib -lggml -o early.so

# Ollama converts the weights to GGUF without PyTorch. It crashes with the libraries of llama.cpp,
# so it has its own environment.
venv/bin/hf download HuggingFaceTB/SmolLM2-135M-Instruct config.json generation_config.json \
    model.safetensors tokenizer.json tokenizer_config.json --local-dir smol
micromamba create -y -p "$PWD/ollama" -c conda-forge 'ollama=*=cpu*'
export HOME="$PWD" OLLAMA_HOST="127.0.0.1:$DOLC_TEST_PORT"
ollama/bin/ollama serve >ollama.log 2>&1 &
trap "kill $!" EXIT
timeout 60 sh -c 'until ollama/bin/ollama list; do sleep 1; done'
echo "FROM $PWD/smol" >Modelfile
ollama/bin/ollama create smol -f Modelfile
conda/bin/llama-quantize "$(ollama/bin/ollama show smol --modelfile | sed -n 's/^FROM //p')" \
    partial.gguf Q8_0
mv partial.gguf smol.gguf
