# RUN
# WAITS
# LONG
# NEEDS: enr:node namespaces jq
# The SD card of a voter is cloned for another machine. Both machines run.
. runtime/enr/cluster/restore.inc
network 3
stop 2 && machines 4 && cp -a "$scratch/home2/." "$scratch/home4" && start 2 && start 4 ||
    setup_failed "the original and the clone start"
eventually has_logged 2 node.duplicate_key && eventually has_logged 4 node.duplicate_key
verdict "both machines report that they use one key" $?
has_logged 1 member.duplicate_key || has_logged 3 member.duplicate_key
verdict "a peer reports it too" $?
stop 4
pay_each_other 2 1 && eventually is 2 .is_voter
verdict "the original works again when the clone has stopped" $?
