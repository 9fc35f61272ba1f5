# RUN
# WAITS
# LONG
# NEEDS: enr:node namespaces jq nft curl
# The reachability matrix and enr doctor show what is wrong with the network.
. runtime/enr/paths/paths.inc
# Node 3 also announces a host name, which leads to an address that no machine has.
echo '10.0.0.77 pi.example' >"$scratch/hosts"
mount --bind "$scratch/hosts" /etc/hosts || { echo "cannot replace /etc/hosts"; exit 77; }
network 2
admit 3 1 --address pi.example && start 3 && pay_each_other 1 3 || setup_failed "node 3 joins"

eventually path_is 1 2 3 '.path == "Udp" and .rtt_us > 0' &&
    eventually path_is 1 1 3 '.path == "Udp"' && run 1 status &&
    grep -q 'udp [0-9.]*ms  *udp [0-9.]*ms' "$scratch/out"
verdict "the matrix shows the paths between other nodes" $?
run 1 doctor && [ "$(grep -c 'direct at 10.0.0.[23]:7946' "$scratch/out")" = 2 ] &&
    ! grep -q '^  - ' "$scratch/out"
verdict "enr doctor finds no problem in a healthy network" $?
doctor_says 1 2 0 '^Throughput: [0-9.]* Mbit/s'
verdict "enr doctor measures the throughput to one node" $?
run 1 doctor nobody
[ $? = 2 ] && grep -q 'unknown node' "$scratch/out"
verdict "enr doctor rejects an unknown node" $?

drop 3 input 'ip saddr 10.0.0.2 udp dport 7946'
eventually path_is 1 2 3 '.path == "Tcp" and .one_way' && path_is 1 1 3 '.path == "Udp"'
verdict "a third node sees a one-way cut" $?
eventually doctor_says 2 3 0 'those sent to it are lost'
verdict "enr doctor explains the one-way cut" $?
eventually doctor_says 3 2 0 "incoming UDP on this machine"
verdict "enr doctor on the blocking machine names that machine" $?

drop 3 input 'ip saddr 10.0.0.2'
eventually path_is 2 2 3 '.path == "Relay"' && pay_each_other 2 3
verdict "a running pair moves to a relay" $?
eventually doctor_says 2 3 0 'Best chain of direct paths: this node -> [^ ]* -> [^ ]*$'
verdict "enr doctor finds the route through the third node" $?
on 3 nft flush ruleset
eventually doctor_says 2 3 0 'direct at' && eventually path_is 3 3 2 '.path == "Udp"'
verdict "the pair returns to the direct path" $?

stop 3
eventually doctor_says 1 3 1 '10.0.0.3:7946 refuses TCP connections' &&
    ! grep -q UDP "$scratch/out" &&
    api 1 /v1/health | jq -e '.status == "degraded"' >/dev/null
verdict "enr doctor explains that a node is not running" $?
eventually doctor_says 1 3 1 '10.0.0.77:7946'
verdict "an announced host name is resolved and tried" $?
