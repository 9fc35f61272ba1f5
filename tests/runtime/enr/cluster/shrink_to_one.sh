# RUN
# WAITS
# LONG
# NEEDS: enr:node namespaces jq
# Of two nodes, one is drained, stopped and revoked. Then the other's log is damaged.
. runtime/enr/cluster/restore.inc
network 2
pays 1 2 1 && grep -q '^Paid [0-9]* credit' "$scratch/out" && ! grep -q ' 1 credits' "$scratch/out"
verdict "one credit is singular" $?
run 2 drain
verdict "one of two voters is drained" $?
stop 2 && run 1 revoke "$(id_of 2)" && eventually run 1 ask cpu 1 5
verdict "the last node can write" $?
! has_logged 1 net.message_refused
verdict "the last messages of the removed voter cause no warning" $?
run 1 backup "$scratch/backup" || setup_failed "enr backup"
! run 1 restore "$scratch/backup" && grep -q 'already running' "$scratch/out"
verdict "a running node is not restored" $?
stop 1
printf X | dd of="$(data_of 1)/ledger.wal" bs=1 seek=100 conv=notrunc status=none
cp "$(data_of 1)/format" "$scratch/format" && echo 200 >"$(data_of 1)/format"
! run 1 restore "$scratch/backup" && grep -q 'needs format 200' "$scratch/out" &&
    ! run 1 recover --yes && grep -q 'needs format 200' "$scratch/out"
verdict "a directory with a newer format is neither restored nor recovered" $?
cp "$scratch/format" "$(data_of 1)/format"
run 1 restore "$scratch/backup"
verdict "the only node is restored" $?
start 1 && eventually is 1 .is_leader && ! has_logged 1 raft.log_copied
verdict "it leads" $?
data=$(data_of 1)
mv "$data/node.key" "$scratch/moved.key"
sed -i "s|^key_file.*|key_file = \"$scratch/moved.key\"|" "$data/enr.toml"
run 1 backup "$scratch/second" && cmp "$scratch/moved.key" "$scratch/second/node.key"
verdict "a backup includes a key from outside the data directory" $?
