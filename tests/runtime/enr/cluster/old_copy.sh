# RUN
# WAITS
# LONG
# NEEDS: enr:node namespaces jq
# Like old_backup.sh, with a plain copy of the data directory that is written over the same files.
. runtime/enr/cluster/restore.inc
restore() { # N DIRECTORY
    cp -a "$2/." "$(data_of "$1")"
}
network 3
stop 2 && cp -a "$(data_of 2)" "$scratch/copy" && start 2 || setup_failed "node 2 is copied"
# A restore is recognized only if it happens more than a second after the last write in the copy.
eventually is 2 .is_voter && sleep 1 || setup_failed "node 2 votes again"
restore_without_leader "$scratch/copy"
