# RUN
# WAITS
# LONG
# NEEDS: enr:node namespaces curl jq nft
# The links have an MTU of 1,280 bytes, like Tailscale's, and drop IP fragments.
. runtime/enr/cluster/nodes.inc
machines 1 2 3
for i in 1 2 3; do
    on $i ip link set eth0 mtu 1280
    on $i nft 'add table netdev mtu
        add chain netdev mtu in { type filter hook ingress device eth0 priority 0; }
        add rule netdev mtu in ip frag-off & 0x3fff != 0 counter drop
        add rule netdev mtu in exthdr frag exists counter drop' ||
        { echo "the kernel has no ingress filter"; exit 77; }
done
network 3

pays_batch() { # PAYER COUNT: the count is also the idempotency key, so a retry pays only once
    yes "$(id_of 1) 1" | head -n "$2" |
        curl -s -m 20 --unix-socket "$scratch/home$1/.enr/enr.sock" --data-binary @- \
            -H "Idempotency-Key: $2" http://enr/v1/payments |
        tee "$scratch/out" | grep -q '"status": *"paid"'
}
# The frames of these batches range from far below the maximum datagram size to far above it. At
# least one of the two payers is not the leader, and so has to send them.
for count in 1 10 $(seq 20 34) 40; do
    eventually pays_batch 2 "$count" && eventually pays_batch 3 "$count" ||
        verdict "a batch of $count payments is paid" 1
done
verdict "batches of all sizes are paid" 0
for i in 1 2 3; do on $i nft list ruleset; done >"$scratch/out"
[ "$(grep -c 'counter packets 0 ' "$scratch/out")" = 6 ]
verdict "no packet was fragmented" $?
