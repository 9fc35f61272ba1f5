# RUN
# WAITS
# LONG
# NEEDS: enr:node namespaces jq nft
# The firewall of a new machine lets TCP in, but not UDP.
. runtime/enr/cluster/nodes.inc
network 2
machines 3
drop 3 input 'meta l4proto udp' || { echo "the kernel has no nftables"; exit 77; }
admit 3 1 && start 3 || setup_failed "node 3 joins"
pay_each_other 1 3 && pay_each_other 2 3
verdict "a node without UDP pays and is paid" $?
