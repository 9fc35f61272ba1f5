# RUN
# WAITS
# LONG
# NEEDS: enr:node namespaces jq
# After a reboot, DHCP assigns another address to a machine whose node has the default settings.
. runtime/enr/cluster/nodes.inc
network 3
stop 3
change_address 3 10.0.0.103/24
start 3
verdict "the node starts with a new address" $?
pay_each_other 3 1
verdict "the node pays and is paid" $?
