# RUN
# WAITS
# SLOW
# NEEDS: enr:gateway python3
# An author writes more notes than its quota allows, and all nodes keep the same ones.
. runtime/enr/memory/memory.inc
run_checks network quota
