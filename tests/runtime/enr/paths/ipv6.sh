# RUN
# WAITS
# LONG
# NEEDS: enr:node namespaces jq curl
# Node 1 has only IPv4, node 3 has only IPv6, and node 2 has both.
. runtime/enr/paths/paths.inc
machines 1 2 3
for i in 2 3; do
    on $i ip address add fd00::$i/64 dev eth0 nodad || { echo "the kernel has no IPv6"; exit 77; }
done
on 3 ip -4 address flush dev eth0
network 2

admit 3 2 && start 3
verdict "a node with only IPv6 joins" $?
eventually path_is 3 3 2 '.path == "Udp"' && peer_is 3 2 '.address == "[fd00::2]:7946"'
verdict "it has a direct path over IPv6" $?
pay_each_other 1 3 && eventually path_is 3 3 1 '.path == "Relay"'
verdict "it reaches the node with only IPv4 through a relay" $?
