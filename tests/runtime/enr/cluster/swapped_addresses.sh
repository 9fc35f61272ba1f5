# RUN
# WAITS
# LONG
# NEEDS: enr:node namespaces jq
# After a power cut, the machines have each other's addresses:
# https://github.com/hashicorp/nomad/issues/12926
. runtime/enr/cluster/nodes.inc

restart_at() { # N:HOST...: restarts each node N at the address 10.0.0.HOST
    for move; do
        crash "${move%:*}"
        change_address "${move%:*}" "10.0.0.${move#*:}/24"
    done
    for move; do start "${move%:*}" || setup_failed "node ${move%:*} starts"; done
}

network 2
restart_at 1:2 2:1
pay_each_other 1 2
verdict "two nodes swap addresses" $?

admit 3 1 && start 3 && eventually has_voters 3 3 && eventually pays 1 3 1000 ||
    setup_failed "node 3 joins"
restart_at 1:1 2:3 3:2
pay_each_other 1 2 && pay_each_other 2 3
verdict "three nodes rotate addresses" $?
