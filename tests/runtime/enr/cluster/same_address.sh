# RUN
# WAITS
# LONG
# NEEDS: enr:node namespaces jq nft
# Every machine has the address of Docker's bridge, and one accepts no incoming connections.
. runtime/enr/cluster/nodes.inc
machines 1 2 3
for machine in 1 2 3; do
    on $machine ip link add docker0 type veth peer name container
    on $machine ip address add 172.17.0.1/16 dev docker0
    on $machine ip link set docker0 up
    on $machine ip link set container up
done
drop 3 input 'ct state new' || { echo "the kernel has no connection tracking"; exit 77; }
network 3
pay_each_other 2 3
verdict "the nodes pay each other" $?
