# RUN
# WAITS
# LONG
# NEEDS: jq
# Of two nodes, one is drained, stopped and revoked. Then the other's log is damaged.
. runtime/enr/cluster/restore.inc
network 2
run 2 drain
verdict "one of two voters is drained" $?
stop 2 && run 1 revoke "$(id_of 2)" && eventually run 1 ask cpu 1 5
verdict "the last node can write" $?
run 1 backup "$scratch/backup" && stop 1 || setup_failed "enr backup"
printf X | dd of="$(data_of 1)/ledger.wal" bs=1 seek=100 conv=notrunc status=none
run 1 restore "$scratch/backup"
verdict "the only node is restored" $?
start 1 && eventually is 1 .is_leader && ! has_logged 1 raft.log_copied
verdict "it leads" $?
