# RUN
# WAITS
# LONG
# NEEDS: enr:node namespaces jq
# 'enr backup' on a node without a replica of the ledger. Its key is all that it has to lose.
. runtime/enr/cluster/restore.inc
network 4
is 4 '.is_voter | not' || setup_failed "node 4 is not a voter"
run 4 backup "$scratch/backup"
verdict "the backup is made" $?
stop 4 && restore 4 "$scratch/backup" && start 4 && eventually pays 4 1
verdict "the node runs from its backup and has its credits" $?
