# RUN
# WAITS
# NEEDS: enr:node namespaces jq
# SLOW
# A laptop that is a voter sleeps for 70 s, so that the others declare it dead. Its wall clock is
# right when it wakes up.
. runtime/enr/cluster/nodes.inc
faulty_machines
network 3
isolate 3
kill -s STOP "$(cat "$scratch/pid3")"
sleep 70
fault 3 slept 70
kill -s CONT "$(cat "$scratch/pid3")"
reconnect 3
pay_each_other 1 3
verdict "the laptop pays and is paid again" $?
eventually is_full_voter 3 && has_voters 1 3
verdict "it is still a voter" $?
is 3 '.up_ms > 70000' && grep -q ' clock.resumed: ' "$scratch/log3"
verdict "the sleep counts as elapsed time" $?
! grep -q ' clock.skewed: ' "$scratch"/log?
verdict "no node doubts its clock" $?
crash 2
pay_each_other 1 3
verdict "its vote completes a majority" $?
