# RUN
# WAITS
# LONG
# NEEDS: enr:node namespaces jq
# A machine's address changes while its node runs, as when a laptop joins another Wi-Fi network.
. runtime/enr/cluster/nodes.inc
network 2
admit 3 1 --address 0.0.0.0:7946 && start 3 && pay_each_other 1 3 || setup_failed "node 3 joins"
invitation 3 | grep -q '^10\.0\.0\.3:'
verdict "an invitation has a real address, not the wildcard" $?
change_address 3 10.0.0.103/24
for i in 1 2; do
    eventually peer_is $i 3 '.address == "10.0.0.103:7946" and .connected and .state == "Alive"'
    verdict "node $i follows the change of address" $?
done
pay_each_other 1 3
verdict "the node pays and is paid" $?
invitation 3 | grep -q '^10\.0\.0\.103:'
verdict "a new invitation has the new address" $?
