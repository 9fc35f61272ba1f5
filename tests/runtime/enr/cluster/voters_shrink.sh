# RUN
# WAITS
# LONG
# NEEDS: enr:node namespaces jq
# SLOW
# One of three nodes is off for long enough to be declared dead. Then a second one stops, and the
# first comes back.
. runtime/enr/cluster/nodes.inc
network 3
stop 3
eventually peer_is 1 3 '.state == "Dead"' &&
    eventually is 1 ".node.frozen | has(\"$(id_of 3)\")" || setup_failed "node 3 is confirmed dead"
has_voters 1 3
verdict "a lost voter is not removed" $?
stop 2
start 3 || setup_failed "node 3 restarts"
pay_each_other 1 3
verdict "two of three nodes can pay" $?
