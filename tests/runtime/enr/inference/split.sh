# RUN
# LONG
# WAITS
# NEEDS: enr:gateway namespaces jq python3 ss
# Splits a model over network namespaces, with stubs for the programs of llama.cpp.
. runtime/enr/cluster/nodes.inc

programs=/run/programs model=$scratch/stub.gguf context=4096 budget_mb=70
mkdir -m 755 $programs
install -m 755 runtime/enr/inference/stub.py $programs/llama-server
install -m 755 runtime/enr/inference/stub.py $programs/rpc-server
python3 runtime/enr/inference/stub.py "$model"

is_continuation() { # BEFORE ANSWER EXPECTED
    cmp "$2" "$3" >"$scratch/out"
}
. runtime/enr/inference/split.inc
