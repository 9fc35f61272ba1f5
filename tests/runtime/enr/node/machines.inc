# Simulates machines as network namespaces on one bridge, and removes them when the test ends. The
# test is skipped without the privilege to create namespaces.

# Creates machines with the addresses NETWORK.NUMBER. Machine N has the namespace $id-N and the home
# directory $scratch/homeN.
make_machines() { # id, network, numbers...
    id=$1 network=$2
    shift 2
    machines=$*
    ip netns add "$id-b" 2>/dev/null || { echo "no right to make network namespaces"; exit 77; }
    trap remove_machines EXIT
    ip netns exec "$id-b" ip link add switch type bridge
    ip netns exec "$id-b" ip link set switch up
    for i in $machines; do
        mkdir "$scratch/home$i"
        ip netns add "$id-$i"
        ip link add "$id$i" netns "$id-b" type veth peer name eth0 netns "$id-$i"
        ip netns exec "$id-b" ip link set "$id$i" master switch up
        ip netns exec "$id-$i" ip address add "$network.$i/24" dev eth0
        ip netns exec "$id-$i" ip link set eth0 up
        ip netns exec "$id-$i" ip link set lo up
    done
}

remove_machines() {
    for i in $machines; do
        ip netns pids "$id-$i" 2>/dev/null | xargs -r kill 2>/dev/null
        ip netns del "$id-$i" 2>/dev/null
    done
    ip netns del "$id-b"
    wait
}
