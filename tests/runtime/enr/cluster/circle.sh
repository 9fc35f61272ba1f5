# RUN
# WAITS
# LONG
# NEEDS: enr:node namespaces jq
# Three regions pay each other in a circle. Only the first region has initial credits.
. runtime/enr/cluster/nodes.inc
found 1 && start 1 || setup_failed "the founder starts"
eventually is 1 '.node.credits.amount > 0' || setup_failed "the founder has a ledger"
before=$(query 1 .node.credits.amount)
for n in 2 3; do
    admit $n 1 --region $n --new-region && start $n || setup_failed "node $n founds a region"
done

owns_at_least() { # N CREDITS
    is "$1" "(.node.balances[\"$(id_of "$1")\"].amount // 0) >= $2"
}

supply() {
    for n in 1 2 3; do query $n .node.credits.amount; done | jq -s add
}

is_settled() {
    for n in 1 2 3; do is $n '.node.in_flight == []' || return 1; done
}

# Nodes also deposit credits in other regions by themselves. Both regions count such a transfer
# until it is acknowledged.
is_conserved() {
    is_settled && [ "$(supply)" = "$before" ]
}

# Each payment is about half of the founder's credits, so five laps exceed any limit between two
# regions. The amounts fall to leave room for the tax.
amount=$(($(query 1 ".node.balances[\"$(id_of 1)\"].amount") / 2))
for lap in 1 2 3 4 5; do
    eventually pays 1 2 $amount && eventually owns_at_least 2 $amount &&
        eventually pays 2 3 $((amount * 97 / 100)) && eventually owns_at_least 3 $((amount * 97 / 100)) &&
        eventually pays 3 1 $((amount * 94 / 100)) && eventually is_settled
    verdict "lap $lap" $?
done
eventually is_conserved
verdict "no credit is lost or created" $?
