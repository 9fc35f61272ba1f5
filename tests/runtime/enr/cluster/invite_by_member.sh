# RUN
# WAITS
# LONG
# NEEDS: enr:node namespaces jq
# Any member can invite, also after the founder has a new key and while the founder is off.
. runtime/enr/cluster/nodes.inc
network 3
admit 4 2 && start 4 && pay_each_other 1 4
verdict "a node that a member has invited takes part" $?
run 1 rekey && eventually pays 1 2 || setup_failed "the founder replaces its key"
crash 1
admit 5 4 && start 5 && pay_each_other 2 5
verdict "the invited node invites another while the founder is off" $?
