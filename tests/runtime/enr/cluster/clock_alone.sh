# RUN
# WAITS
# LONG
# NEEDS: enr:node namespaces jq
# The only node of a network has no peer that could tell it that its clock is wrong.
. runtime/enr/cluster/nodes.inc
follows() { # N ERROR_S: whether the node's wall clock is wrong by about that much
    is "$1" "(.now / 1000 - now - ($2)) | fabs < 30"
}
faulty_machines
fault 1 clock 31536000
found 1 && start 1 || setup_failed "the founder starts"
early=$(invitation 1)
stop 1
fault 1 clock "-$(date +%s)"
start 1 && is 1 '.now < 86400000' && eventually is 1 .is_leader
verdict "the node leads after a boot a year ahead and a boot in 1970" $?
repair 1 clock
eventually grep -q ' clock.jumped: .* forward' "$scratch/log1" && follows 1 0
verdict "it follows a correction forward" $?

fault 1 clock 31536000
eventually follows 1 31536000 || setup_failed "the clock jumps"
machines 2
# shellcheck disable=SC2086
run 2 join $early --no-start
verdict "an invitation does not expire because the clock jumps" $?
repair 1 clock
eventually grep -q ' clock.jumped: .* back' "$scratch/log1" && follows 1 0
verdict "it follows a correction back" $?
start 2 && pay_each_other 1 2 && eventually has_right_clock 2
verdict "a node that it admitted with the wrong clock pays" $?
! grep -q ' ledger.pool_redistributed: ' "$scratch/log1"
verdict "ledger time has not jumped" $?
stop 1
start 1 || setup_failed "the founder restarts"
stop 1
run 1 audit verify
verdict "its logs are intact" $?
run 1 audit --author "$(id_of 1)" --kind node.started --since 10m --until "$(date -u -d tomorrow +%F)" &&
    grep -q node.started "$scratch/out"
verdict "its latest log entry has the right time" $?
