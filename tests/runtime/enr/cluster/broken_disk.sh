# RUN
# WAITS
# LONG
# NEEDS: enr:node namespaces curl jq
# The disk of a voter fails permanently, and its node keeps running. A fourth node can replace it.
# Then another voter crashes.
. runtime/enr/cluster/nodes.inc
faulty_machines
network 4
fault 2 eio
eventually pays 1 4 || setup_failed "the other two voters commit"
eventually is 4 .is_voter && eventually is 1 ".node.voters | index(\"$(id_of 2)\") == null"
verdict "the spare node replaces the voter" $?
on 2 sh -c 'curl -s --unix-socket "$(find "$HOME" -type s)" http://enr/metrics' >"$scratch/out"
grep -q '^enr_log_stalled 1' "$scratch/out"
verdict "a metric shows the failed disk" $?
crash 3
pay_each_other 1 4
verdict "the region survives the next failure" $?
