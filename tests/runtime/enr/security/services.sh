# RUN
# WAITS
# LONG
# NEEDS: enr:node python3
# Runs services that try to get the node's key, under a node that runs as root or as another user.
. runtime/enr/security/lab.inc
run_checks services
