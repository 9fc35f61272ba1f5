# RUN
# WAITS
# LONG
# NEEDS: enr:node namespaces jq
# A backup fails on a full disk, and the wrong backup is restored:
# https://github.com/hashicorp/consul/issues/5314, https://github.com/hashicorp/vault/issues/31933
. runtime/enr/cluster/restore.inc

refuses() { # BACKUP MESSAGE
    ! run 1 restore "$1" && grep -q "$2" "$scratch/out" && [ ! -e "$data/ledger.wal" ]
}

for i in 1 2; do
    found $i && start $i && eventually run $i balance && run $i backup "$scratch/backup$i/" ||
        setup_failed "network $i has a backup"
done
stop 2
data=$(data_of 1)
mkdir "$scratch/small" && mount -t tmpfs -o size=16k none "$scratch/small"
! run 1 backup "$scratch/small/backup" && [ -z "$(ls -A "$scratch/small")" ]
verdict "a failed backup leaves nothing" $?

rm "$data/ledger.wal"
refuses "$scratch/backup1" 'already running'
verdict "a running node is not restored" $?
stop 1
refuses "$scratch/backup2" 'not a backup of this network'
verdict "the backup of another network is refused" $?
cp "$data/network" "$scratch/backup2" && refuses "$scratch/backup2" 'not a backup of this node'
verdict "the backup of another node is refused" $?
run 1 restore "$scratch/backup1" && start 1 && eventually run 1 balance
verdict "the node's own backup is restored" $?
