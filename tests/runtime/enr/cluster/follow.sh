# RUN
# WAITS
# LONG
# NEEDS: enr:node namespaces jq
# Two of three voters are revoked at once, which ends the quorum of region 0. Node 1 recovers the
# network. Node 4 is a leaf of that region, and node 5 has founded region 1.
. runtime/enr/cluster/recovery.inc
network 3
admit 4 2 && start 4 && admit 5 1 --region 1 --new-region && start 5 &&
    eventually pays 1 4 400 && eventually pays 1 5 500 || setup_failed "two more nodes are paid"
has_all_payments() {
    would_recover 1 4 400 && would_recover 1 5 500 && [ "$(plan 1 '.snapshots | length')" = 2 ]
}
eventually has_all_payments
verdict "a node has the snapshots of both regions" $?
crash 2
crash 3
run 1 revoke "$(id_of 2),$(id_of 3)" && eventually peer_is 4 2 .revoked ||
    setup_failed "two voters are revoked"
stop 1
run 1 recover --yes && said "(revoked)" && said "2000 credits of revoked" && start 1
verdict "recovery leaves out the revoked nodes" $?

eventually is 4 '.findings | any(.code == "superseded")' && run 4 status && said "enr follow" &&
    grep -q recovery.superseded "$scratch/log4"
verdict "an old node explains why it is refused, and how to follow" $?
is 1 '.peers | length == 1' && runs 4 && ! cmp -s "$(data_of 1)/network" "$(data_of 4)/network"
verdict "an old node neither connects nor follows by itself" $?

! follow 4 1 && said "stop the node"
verdict "a running node does not follow" $?
! follow 2 1 && said "cannot follow" && [ ! -e "$(data_of 2)/generation-1" ]
verdict "a revoked key cannot follow, even with an invitation" $?
stop 4
old_id=$(id_of 4)
follow 4 1 && said "400 credits" && start 4 && [ "$(id_of 4)" = "$old_id" ] &&
    eventually pays 4 1 300
verdict "a node follows with its id, and spends its recovered credits" $?

stop 5
! follow 5 4 && said "only an admin"
verdict "a member that is no admin cannot admit an old node" $?
follow 5 1 && start 5 && eventually has_balance 5 5 500 && eventually pays 5 4 300
verdict "a node of another region follows into the founder's region" $?

# The thief of node 3 has not seen its revocation, and starts a generation of its own.
stop 5
mkdir "$scratch/new5"
for file in network logs; do
    mv "$(data_of 5)/$file" "$scratch/new5"
    cp -a "$(data_of 4)/generation-1/$file" "$(data_of 5)"
done
run 3 recover --yes && start 3 || setup_failed "the thief recovers"
! follow 5 3 && said "may be stolen"
verdict "a node does not follow a founder that it knows to be revoked" $?
stop 4
! follow 4 3 && said "rival" && [ ! -e "$(data_of 4)/generation-2" ]
verdict "a node does not follow a rival of its own generation" $?
