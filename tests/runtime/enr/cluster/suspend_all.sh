# RUN
# WAITS
# LONG
# NEEDS: enr:node namespaces jq
# All machines sleep for a month, which is longer than the escrow period.
. runtime/enr/cluster/nodes.inc
month_s=2592000
faulty_machines
network 3
for i in 1 2 3; do kill -s STOP "$(cat "$scratch/pid$i")"; done
for i in 1 2 3; do fault $i skipped $month_s; done
for i in 1 2 3; do kill -s CONT "$(cat "$scratch/pid$i")"; done
for i in 1 2 3; do
    eventually is $i ".up_ms > ${month_s}000" && eventually grep -q ' clock.resumed: ' "$scratch/log$i"
    verdict "node $i counts the sleep as elapsed time" $?
done
pay_each_other 1 2 && pay_each_other 3 2
verdict "payments go on" $?
is_full_voter 1 && is_full_voter 2 && is_full_voter 3
verdict "all nodes are still voters" $?
! grep -q ' clock.skewed: \| ledger.pool_redistributed: ' "$scratch"/log?
verdict "no clock is doubted, and ledger time has not jumped" $?
