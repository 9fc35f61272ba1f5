# RUN
# WAITS
# LONG
# NEEDS: enr:node namespaces jq
# One byte in the log of one of two voters is damaged. The other voter has every entry.
. runtime/enr/cluster/nodes.inc
network 2
for damaged in 2 1; do
    intact=$((3 - damaged))
    balance=".node.balances[\"$(id_of 2)\"]"
    eventually is $intact "$balance != null" && stop $damaged || setup_failed "node $damaged stops"
    printf X | dd of="$(find "$scratch/home$damaged" -name ledger.wal)" bs=1 seek=100 \
        conv=notrunc status=none
    start $damaged && grep -q wal.corrupt "$scratch/log$damaged" || setup_failed "the log is corrupt"
    eventually is $damaged .is_voter && eventually has_voters $intact 2 && pay_each_other 2 1
    verdict "node $intact restores node $damaged" $?
done
