# RUN
# WAITS
# LONG
# NEEDS: jq python3 tcpdump
# Joining is the whole configuration. joined_engines.sh does the same with real model servers.
enr gateway --help >/dev/null 2>&1 || { echo "enr gateway is not in this build"; exit 77; }
. runtime/enr/cluster/nodes.inc

start_engines() {
    on 1 python3 -B runtime/enr/gateway/joined.py serve 8080 llamacpp smol.gguf &
    on 2 python3 -B runtime/enr/gateway/joined.py serve 11434 library smol:latest &
}
. runtime/enr/gateway/joined.inc
