# RUN
# WAITS
# LONG
# SLOW
# NEEDS: enr:node namespaces jq
# A region of eight nodes splits. The new region survives a power cut, is found by a node that joins
# later, and merges back once it has become too small.
. runtime/enr/cluster/nodes.inc
child=4294967296

is_in() { # N PEER REGION
    peer_is "$1" "$2" ".region == $3"
}

owns() { # N PEER: prints the credits of PEER in the ledger of its region
    on "$1" enr balance "$(id_of "$2")" --json | jq -e ".balances[\"$(id_of "$2")\"].total"
}

has_at_least() { # N PEER CREDITS
    [ "$(owns "$1" "$2" 2>/dev/null)" -ge "$3" ] 2>/dev/null
}

found 1 --max-leaves 6 --min-leaves 3 --merge-delay 5 && start 1 || setup_failed "the founder starts"
for i in 2 3 4 5 6 7; do
    admit $i 1 && start $i && eventually pays 1 $i 10000 || setup_failed "node $i joins"
    [ $i != 5 ] || eventually has_voters 1 5 || setup_failed "the first five nodes vote"
done
admit 8 1 && start 8 || setup_failed "node 8 joins"

for i in 1 2 3 4 5 6 7 8; do
    eventually is_in $i 6 $child && is_in $i 7 $child && is_in $i 8 $child && is_in $i 5 0 ||
        verdict "node $i learns of the split" 1
done
eventually is 8 .is_voter && eventually has_at_least 1 6 9000 && eventually pays 6 7 100
verdict "three nodes found a new region with their credits" $?

eventually pays 1 8 5000 && eventually has_at_least 1 8 5000 && eventually pays 8 2 1000 &&
    eventually has_at_least 8 2 10900
verdict "payments cross between the two regions" $?

run 7 log verify && grep -q 'records are valid' "$scratch/out" &&
    run 7 backup "$scratch/backup" && ls "$scratch"/backup/ledger*.wal >/dev/null
verdict "'enr log verify' and 'enr backup' find the log of the new region" $?

for i in 6 7 8; do crash $i; done
rm "$scratch/home8/.enr/voters"
for i in 6 7 8; do start $i || setup_failed "node $i restarts"; done
eventually is 8 ".node.region == $child and .is_voter" && pay_each_other 7 8
verdict "the new region restarts, also on a node that has lost its certificates" $?

admit 9 2 && start 9 && eventually is_in 9 7 $child && eventually pays 7 9 500 &&
    eventually has_at_least 9 9 500 && eventually pays 9 7 100
verdict "a node that joins later finds the new region" $?

# Six live nodes fit into one region, and the new region has fewer than three leaves.
before=$(owns 1 6)
for i in 9 5 6; do stop $i; done
eventually is_in 1 7 0 && eventually is 7 '.node.region == 0' && pay_each_other 7 1
verdict "the regions merge" $?

start 6 && eventually is 6 '.node.region == 0' && eventually has_at_least 6 6 "$before" &&
    eventually pays 6 1
verdict "a node that has missed the merge finds its credits" $?
