# RUN
# WAITS
# LONG
# NEEDS: enr:node namespaces jq
# Every fsync takes 600 ms on all three voters, as on busy SD cards. Then the leader dies.
. runtime/enr/cluster/nodes.inc
faulty_machines
network 3
# The first nexus may hand over to a better one, which is not what this test is about.
term=0
until [ "$(query 1 .node.term)" = "$term" ]; do term=$(query 1 .node.term); sleep 6; done
for i in 1 2 3; do fault $i slow 600; done
for _ in 1 2 3 4 5; do pays 2 3 || verdict "a payment succeeds on slow disks" 1; done
[ "$(query 1 .node.term)" = "$term" ]
verdict "five payments succeed, without an election" $?
for i in 1 2 3; do is $i .is_leader && leader=$i; done
crash "$leader"
payer=$((leader % 3 + 1))
eventually pays $payer $((payer % 3 + 1))
verdict "the others elect a leader and pay" $?
