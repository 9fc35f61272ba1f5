# RUN
# WAITS
# LONG
# NEEDS: enr:node python3
. runtime/enr/security/lab.inc
run_checks sybil
