# RUN
# WAITS
# LONG
# NEEDS: enr:node namespaces jq
# Four nodes lose power. Three come back, but the founder stays off.
. runtime/enr/cluster/nodes.inc
network 4
is 4 '.is_voter | not' || setup_failed "node 4 has no replica of the ledger"
for i in 1 2 3 4; do crash $i; done
for i in 2 3 4; do start $i || setup_failed "node $i restarts"; done
pay_each_other 4 2 && pay_each_other 3 4
verdict "after a power cut, all nodes pay without the founder" $?
