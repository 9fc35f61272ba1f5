# RUN
# WAITS
# LONG
# NEEDS: enr:node namespaces jq
# Node 2 bids, and node 3 sells what it may not have. The price stays in escrow until delivery.
. runtime/enr/cluster/nodes.inc
network 3

owns() { # N CREDITS
    is 1 ".node.balances[\"$(id_of "$1")\"].amount == $2"
}

sell() { # Sets $trade to the number of a new trade for 500 credits.
    run 2 bid gpu 5 100 && run 3 ask gpu 5 1 &&
        trade=$(sed -n 's/.*until the buyer confirms trade \([0-9]*\)\./\1/p' "$scratch/out")
}

sell && eventually is 1 '.node.holdings.reserved.amount == 500' && owns 3 1000
verdict "the seller is not paid at the match" $?
eventually grep -q "trade $trade" "$scratch/log2"
verdict "the buyer learns the number of the trade" $?
run 2 market && grep -q "buys 5 units of Gpu from .* for 500 credits, trade $trade\$" "$scratch/out"
verdict "the market lists the trade" $?
run 2 market --json && [ "$(jq '.open_trades[0].id' "$scratch/out")" = "\"$trade\"" ]
verdict "the id of an open trade is a string" $?
run 2 balance "$(id_of 2)" && grep -q '(500 available)$' "$scratch/out"
verdict "the balance shows what is not in escrow" $?
run 3 confirm "$trade"
[ $? = 1 ] && grep -q '^Refused.*only the buyer' "$scratch/out"
verdict "the seller cannot confirm" $?
run 3 refund "$trade" && eventually is 1 '.node.holdings.reserved.amount == 0'
verdict "the seller can refund the buyer" $?

sell && run 3 dispute "$trade" && eventually owns 3 500 && run 2 market &&
    grep -q "trade $trade, disputed" "$scratch/out"
verdict "a dispute costs a bond" $?
# The seller pays a fee of 3 and a tax of 9.
run 2 confirm "$trade" && eventually owns 3 1488 && owns 2 500
verdict "a confirmation pays the seller and returns the bond" $?
eventually grep -q "confirmed the delivery of trade $trade" "$scratch/log3"
verdict "the seller is notified" $?

leaves_or_pays() { # Follows the advice of enr leave on node 3.
    run 3 leave && return
    amount=$(sed -n "s/.*run 'enr pay NODE \([0-9]*\)'.*/\1/p" "$scratch/out")
    [ -z "$amount" ] || pays 3 1 "$amount"
    return 1
}
eventually leaves_or_pays
verdict "the seller pays its credits away and leaves without --force" $?
