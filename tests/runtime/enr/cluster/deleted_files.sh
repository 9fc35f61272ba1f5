# RUN
# WAITS
# LONG
# NEEDS: enr:node namespaces jq
# Files are deleted or replaced while a node runs: https://github.com/etcd-io/etcd/issues/13521
. runtime/enr/cluster/restore.inc
found 1 && start 1 && eventually is 1 .is_leader || setup_failed "the node starts"
data=$(data_of 1)

fails_to_write() {
    on 1 enr ask cpu 1 12 --timeout 1 >"$scratch/out" 2>&1
    has_logged 1 wal.write_failed
}

has_exited() {
    ! runs 1
}

for file in ledger.wal ledger.durable; do
    mv "$data/$file" "$scratch/moved"
    [ $file = ledger.wal ] || cp "$scratch/moved" "$data/$file"
    eventually fails_to_write && grep -q 'deleted or replaced' "$scratch/log1"
    verdict "no write is acknowledged without the original $file" $?
    mv "$scratch/moved" "$data/$file"
    eventually has_logged 1 wal.write_recovered
    verdict "writes resume when $file returns" $?
    : >"$scratch/log1"
done
mv "$data" "$scratch/gone"
eventually has_exited && has_logged 1 node.directory_lost && ! wait "$(cat "$scratch/pid1")"
verdict "the node exits with an error when its data directory is gone" $?
