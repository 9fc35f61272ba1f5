# RUN
# WAITS
# LONG
# NEEDS: enr:node namespaces jq
# One of three nodes starts once with its clock a year ahead.
. runtime/enr/cluster/nodes.inc
is_refused_as_draining() {
    ! pays 1 3 && grep -qi drain "$scratch/out"
}
faulty_machines
network 3
stop 3
fault 3 clock 31536000
start 3 && eventually has_finding 3 clock_skewed && grep -q ' clock.skewed: ' "$scratch/log3"
verdict "the node notices its wrong clock" $?
run 3 status && grep -q "WARNING: This node's clock" "$scratch/out"
verdict "enr status warns of it" $?
run 3 doctor
grep -q "This node's clock" "$scratch/out" && eventually has_finding 1 peer_clock_skewed
verdict "enr doctor and the other nodes report it" $?
! grep -q ' clock\.' "$scratch/log1" "$scratch/log2"
verdict "the others trust their clocks" $?
pay_each_other 1 3
verdict "it pays all the same" $?

stop 3
repair 3 clock
start 3 && eventually is_full_voter 3 && eventually has_right_clock 3 && has_voters 1 3
verdict "with the right clock, it is a voter again" $?
run 3 drain && eventually is_refused_as_draining
verdict "its announcements override those of the wrong boot" $?
run 3 drain off && pay_each_other 1 3
verdict "it pays and is paid" $?
