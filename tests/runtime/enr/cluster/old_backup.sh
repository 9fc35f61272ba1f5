# RUN
# WAITS
# LONG
# NEEDS: enr:node namespaces jq
# A voter is restored from 'enr backup' while the only other voter with its payments is down.
. runtime/enr/cluster/restore.inc
network 3
run 2 backup "$scratch/backup" || setup_failed "enr backup"
restore_without_leader "$scratch/backup"
