# RUN
# WAITS
# LONG
# NEEDS: enr:node python3
# Attacks a node as another user of the machine: through its TCP port, its files and its terminal.
. runtime/enr/security/lab.inc
run_checks local
