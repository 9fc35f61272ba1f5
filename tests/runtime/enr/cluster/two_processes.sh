# RUN
# WAITS
# LONG
# NEEDS: enr:node namespaces jq
# Two containers share one volume. Each has its own network, so their ports do not collide.
. runtime/enr/cluster/nodes.inc
found 1 && start 1 && eventually is 1 .is_leader || setup_failed "the founder starts"
machines 2
ln -s "$scratch/home1/.enr" "$scratch/home2/.enr"
! run 2 node && grep -q 'the node is already running; see' "$scratch/out"
verdict "the second process refuses to start" $?
rm "$scratch/home1/.enr/enr.sock"
! run 2 node && grep -q 'the node is already running; see' "$scratch/out"
verdict "it refuses even if the socket was removed" $?
crash 1
start 2 && eventually run 2 ask cpu 1 5 && run 2 log verify
verdict "a crash releases the lock, and the log is intact" $?
