# RUN
# WAITS
# LONG
# NEEDS: enr:node namespaces jq
# A voter is restored while the others run. Then a data directory is moved while a voter is lost.
. runtime/enr/cluster/restore.inc
network 3
run 2 backup "$scratch/backup" && eventually pays 1 2 100 || setup_failed "enr backup"
crash 2
restore 2 "$scratch/backup" && start 2 && eventually has_logged 2 raft.rejoining &&
    eventually is 2 .is_voter
verdict "the restored node rejoins as a new member" $?
eventually pays 2 1 && ! grep -q 'RAFT.*malformed' "$scratch"/log?
verdict "no Raft message is reported as malformed" $?
eventually has_logged 2 raft.leader_elected && eventually is 2 .is_voter && stop 3 && pay_each_other 1 2
verdict "the new member votes" $?

stop 2 && cp -a "$(data_of 2)" "$scratch/moved" && restore 2 "$scratch/moved" && start 2 &&
    eventually has_logged 2 raft.log_unverified
verdict "a copy that cannot be verified is reported" $?
! run 2 log trust && stop 2 && run 2 log trust && start 2 && pay_each_other 1 2
verdict "after 'enr log trust' on the stopped node, two voters pay" $?
