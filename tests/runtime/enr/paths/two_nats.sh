# RUN
# WAITS
# LONG
# NEEDS: enr:node namespaces jq nft curl
# Nodes 2 and 3 are behind separate NATs that forward no port, and have the same private address.
# Only node 1 is reachable, and relays between them.
. runtime/enr/paths/paths.inc
rate_kb=30

behind_nat() { # N ROUTER
    machines "$2"
    unplugged_machine "$1"
    on "$2" ip link add inside type veth peer name eth0 netns "m$1"
    on "$2" ip address add 192.168.1.1/24 dev inside
    on "$2" ip link set inside up
    on "$2" sh -c 'echo 1 >/proc/sys/net/ipv4/ip_forward'
    on "$2" nft 'add table ip nat
        add chain ip nat out { type nat hook postrouting priority 100; }
        add rule ip nat out oifname eth0 masquerade random' ||
        { echo "the kernel has no NAT"; exit 77; }
    on "$1" ip address add 192.168.1.2/24 dev eth0
    on "$1" ip link set eth0 up
    on "$1" ip route add default via 192.168.1.1
}
behind_nat 2 8
behind_nat 3 9
found 1 || setup_failed "the network is created"
sed -i "/^\[gossip\]/a relay_kb_per_s = $rate_kb" "$scratch/home1/.enr/enr.toml"
start 1 || setup_failed "the founder starts"
for i in 2 3; do
    admit $i 1 && start $i && eventually has_voters $i $i || setup_failed "node $i becomes a voter"
done

eventually path_is 1 1 2 '.path == "Udp"' && eventually path_is 1 1 3 '.path == "Udp"'
verdict "the public node learns the addresses of the NATs" $?
relayed=".path == \"Relay\" and .via == \"$(id_of 1)\" and .rtt_us > 0"
eventually path_is 2 2 3 "$relayed" && eventually path_is 2 3 2 "$relayed"
verdict "the nodes behind the NATs reach each other through the public node" $?

has_broadcasts() { # N COUNT
    is "$1" ".broadcasts[-1].number == $2"
}
began=$(date +%s) before=$(metric 1 enr_relayed_bytes_total)
head -c 1000 /dev/zero >"$scratch/payload"
# curl expands the range to 150 requests.
api 2 '/v1/broadcast#[1-150]' --data-binary "@$scratch/payload" >"$scratch/out"
eventually has_broadcasts 3 150
verdict "a burst above the relay's rate arrives completely" $?
bytes=$(($(metric 1 enr_relayed_bytes_total) - before))
# Two seconds allow for the full token bucket and for rounding. A slow machine only raises the limit.
limit=$((($(date +%s) - began + 2) * rate_kb * 1000 + 30000))
echo "# relayed $bytes bytes; the limit is $limit"
[ $bytes -ge 150000 ] && [ $bytes -le $limit ]
verdict "the relay limits the rate" $?

eventually pays 1 2 1000 && eventually pays 1 3 1000 && run 1 drain &&
    eventually is 2 ".node.nexus | . == \"$(id_of 2)\" or . == \"$(id_of 3)\"" && pay_each_other 2 3
verdict "they pay each other while one of them leads" $?

# Node 1 is omitted because it is draining, and may leave the Raft group at any time.
disturbances() {
    for i in 2 3; do metric $i enr_raft_term; done
    cat "$scratch"/log[23] | grep -c 'member\.suspect\|raft\.leader_lost'
}
# Each measurement sends several seconds' worth of the relay's rate.
measure() { # N PEER
    on "$1" timeout 60 enr doctor "$(id_of "$2")" >"$scratch/log_doctor$1" 2>&1
    echo $? >"$scratch/measured$1"
}
calm=$(disturbances) failures=0
measure 2 3 &
measure 3 2 &
until [ -e "$scratch/measured2" ] && [ -e "$scratch/measured3" ]; do
    pays 2 3 && pays 3 2 || failures=$((failures + 1))
    sleep 0.3
done
echo "# terms and warnings:" $calm "before," $(disturbances) "after; $failures failed payments"
[ "$(disturbances)" = "$calm" ] && [ $failures = 0 ]
verdict "byte streams that saturate the relay cause no suspicion, election or failed payment" $?
[ "$(cat "$scratch"/log_doctor[23] | grep -c '^Throughput: [0-9.]* Mbit/s')" = 2 ]
verdict "enr doctor measures the throughput of a relayed path" $?
grep -q 'relayed by' "$scratch/log_doctor2" && grep -qx 0 "$scratch/measured2"
verdict "enr doctor names the relay" $?
