# RUN
# WAITS
# LONG
# NEEDS: enr:node namespaces jq nft
# A node is behind a NAT that forwards its port, as in a container started with `docker run -p`.
. runtime/enr/cluster/nodes.inc
network 2
machines 9
unplugged_machine 3
on 9 ip link add inside type veth peer name eth0 netns m3
on 9 ip address add 172.17.0.1/24 dev inside
on 9 ip link set inside up
on 9 sh -c 'echo 1 >/proc/sys/net/ipv4/ip_forward'
on 9 nft 'add table ip nat
    add chain ip nat out { type nat hook postrouting priority 100; }
    add rule ip nat out oifname eth0 masquerade
    add chain ip nat in { type nat hook prerouting priority -100; }
    add rule ip nat in iifname eth0 meta l4proto { tcp, udp } th dport 7946 dnat to 172.17.0.2' ||
    { echo "the kernel has no NAT"; exit 77; }
on 3 ip address add 172.17.0.2/24 dev eth0
on 3 ip link set eth0 up
on 3 ip route add default via 172.17.0.1

admit 3 1 --address 10.0.0.9:7946 && start 3
verdict "a node starts with the address of a forwarded port" $?
pay_each_other 1 3 && pay_each_other 2 3
verdict "the node behind the NAT pays and is paid" $?
admit 4 3 && start 4 && pay_each_other 1 4
verdict "a node joins through the forwarded port" $?
