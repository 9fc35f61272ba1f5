# RUN
# WAITS
# LONG
# NEEDS: enr:node namespaces jq
# Every node can read balances and order books. A node that is cut off refuses to, unless it is
# asked for a stale read, whose age it states.
. runtime/enr/cluster/nodes.inc
network 4
is 4 '.is_voter | not' || setup_failed "node 4 has no replica of the ledger"

reads() { # N FILTER [OPTION]...: tests the balance of node 3 as node N reports it
    reader=$1 filter=$2
    shift 2
    run "$reader" balance "$(id_of 3)" --json "$@" &&
        jq -e ". + .balances[] | $filter" "$scratch/out" >/dev/null
}

total=1000
for i in 1 2 3 4; do
    eventually pays 1 3 10 || setup_failed "node 3 is paid"
    total=$((total + 10))
    eventually reads $i '.source == "leader"' && reads $i ".total == $total and .age_ms == 0"
    verdict "node $i reads the latest payment" $?
done
run 2 ask gpu 2 7 && run 4 market && grep -q 'ask  *2 units' "$scratch/out"
verdict "a node without a replica reads the order books" $?
! run 4 balance --region 9 && grep -q 'no region 9' "$scratch/out"
verdict "an unknown region is an error" $?
eventually reads 3 ".total == $total and .age_ms != null" --stale ||
    setup_failed "node 3 catches up"
eventually reads 4 ".source == \"snapshot\" and .total == $total and .age_ms != null" --stale &&
    run 4 status && grep -q 'It has 1000 credits, according to .* s old' "$scratch/out"
verdict "a node without a replica has a stale copy with an age" $?
! run 4 market --stale && grep -q 'only the voters' "$scratch/out"
verdict "it has no copy of the order books" $?

isolate 3
eventually pays 1 2 500 || setup_failed "the majority goes on"
! run 3 balance && grep -q 'unreachable' "$scratch/out" && grep -q -e --stale "$scratch/out"
verdict "a node that is cut off refuses to show balances" $?
! run 3 market
verdict "and to show the order books" $?
# Each refusal took five seconds.
reads 3 ".source != \"leader\" and .total == $total and .age_ms >= 9000" --stale
verdict "a stale read reports an age that covers the partition" $?
run 3 balance --stale && grep -q "^$(id_of 2)  *1000 " "$scratch/out" &&
    grep -q '^Stale read: .* is up to [0-9]* s old' "$scratch/out"
verdict "the text of a stale read states its age" $?
run 3 status && grep -q 'credits, according to .* [0-9][0-9] s old' "$scratch/out" &&
    is 3 '.ledger.age_ms >= 9000'
verdict "the status states the age too" $?

reconnect 3
eventually run 3 balance && grep -q "^$(id_of 2)  *1500 " "$scratch/out"
verdict "the first read after the partition has the missed payment" $?
