# RUN
# WAITS
# SLOW
# NEEDS: enr:gateway python3
# A node that needs 45 seconds for each note, which is long enough to be declared dead.
. runtime/enr/memory/memory.inc
run_checks network slow_node
