# RUN
# WAITS
# LONG
# NEEDS: enr:node namespaces jq
# The first interface of a machine is a bridge that is down and that no other machine can reach.
. runtime/enr/cluster/nodes.inc
network 2
unplugged_machine 3
on 3 ip link add docker0 type bridge
on 3 ip address add 172.17.0.1/16 dev docker0
plug 3
admit 3 1 && start 3 && pay_each_other 1 3 && pay_each_other 2 3
verdict "the node uses an address that the others can reach" $?
invitation 3 | grep -q '^10\.0\.0\.3:'
verdict "its invitations have that address" $?
