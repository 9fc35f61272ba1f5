# RUN
# WAITS
# NEEDS: enr:gateway python3
# The memory of one node: HTTP, MCP, the command, searches, erasure and the work of an idle node.
. runtime/enr/memory/memory.inc
run_checks single "$@"
