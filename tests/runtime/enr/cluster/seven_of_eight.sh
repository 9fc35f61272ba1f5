# RUN
# WAITS
# LONG
# NEEDS: enr:node namespaces jq
# Seven of eight nodes are destroyed, including all voters. The survivor never had a replica.
. runtime/enr/cluster/recovery.inc
found 1 && start 1 || setup_failed "the founder starts"
for node in 2 3 4 5 6 7; do
    admit $node 1 && start $node || setup_failed "node $node joins"
done
admit 8 2 && start 8 || setup_failed "node 8 joins without the right to vote"
for node in 2 3 4 5 6 7 8; do
    eventually pays 1 $node $((node * 1000)) || setup_failed "node $node is paid"
done
balances() { # N
    on "$1" enr balance --json 2>/dev/null | jq -cS '.balances | map_values(.total)'
}
has_signed_balances() {
    signed=$(plan 8 .balances | jq -cS .) && [ "$signed" = "$(balances 1)" ]
}
eventually has_signed_balances && eventually would_recover 8 5 5000 &&
    [ ! -e "$(data_of 8)/ledger.wal" ]
verdict "a node without a replica has the signed balances" $?

run 5 backup "$scratch/backup5" && run 6 backup "$scratch/backup6" || setup_failed "two backups"
destroy 1 2 3 4 5 6 7
crash 8
run 8 recover --yes --json &&
    jq -e '([.balances[]] | add) + .pool == 2000000 and .missing == 0' "$scratch/out" >/dev/null
verdict "the survivor recovers the whole supply" $?
has_same_balances() {
    [ "$(balances 8)" = "$signed" ]
}
start 8 && eventually has_same_balances
verdict "the new ledger has the last signed balances" $?
admit 1 8 && start 1 && admit 2 8 && start 2 && eventually has_voters 8 3
verdict "new members join and vote" $?
pay_each_other 8 1 && eventually pays 1 2 10 && has_balance 2 2 10
verdict "the network takes payments" $?
mv "$scratch/backup5" "$(data_of 5)"
follow 5 8 && start 5 && eventually pays 5 8 4000
verdict "the backup of a destroyed node follows, and spends its credits" $?
mv "$scratch/backup6" "$(data_of 6)"
run 8 revoke "$(id_of 6)" && ! follow 6 8 && said "was revoked" &&
    [ ! -e "$(data_of 6)/generation-1" ]
verdict "an old key that the new generation has revoked cannot follow" $?
