# RUN
# WAITS
# LONG
# NEEDS: enr:node namespaces jq
# The first `enr join` fails because the inviter is not running yet, and the user repeats it.
. runtime/enr/cluster/nodes.inc
found 1 && words=$(invitation 1) || setup_failed "the founder invites"
machines 2
# shellcheck disable=SC2086
! run 2 join $words --no-start
verdict "a join fails while the inviter is off" $?
start 1 || setup_failed "the founder starts"
# shellcheck disable=SC2086
run 2 join $words --no-start && start 2 && pay_each_other 1 2
verdict "a failed join can be repeated" $?
