# RUN
# WAITS
# SLOW
# NEEDS: python3
# A node that needs 45 seconds for each note, which is long enough to be declared dead.
. runtime/enr/memory/memory.inc
export SLOW_NODE_S=45
run_checks network slow_node
