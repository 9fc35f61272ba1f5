# RUN
# WAITS
# LONG
# NEEDS: enr:gateway namespaces jq python3 tcpdump
# Joining is the whole configuration. joined_engines.sh does the same with real model servers.
. runtime/enr/cluster/nodes.inc

start_engines() {
    on 1 python3 -B runtime/enr/gateway/joined.py serve 8080 llamacpp smol.gguf &
    on 2 python3 -B runtime/enr/gateway/joined.py serve 11434 library smol:latest &
}
. runtime/enr/gateway/joined.inc
