# RUN
# WAITS
# LONG
# NEEDS: enr:node namespaces curl jq prlimit
# A connection arrives while a voter has no free file descriptor:
# https://github.com/etcd-io/etcd/issues/1496
. runtime/enr/cluster/restore.inc

limit_descriptors() { # N COUNT
    prlimit --pid "$(cat "$scratch/pid$1")" --nofile="$2": || setup_failed "the limit is set"
}

network 2
limit_descriptors 1 3
on 2 curl -s -m 1 http://10.0.0.1:7946/ >/dev/null
eventually has_logged 1 net.accept_failed
verdict "the node reports the failure" $?
eventually pays 2 1
verdict "the node keeps voting" $?
limit_descriptors 1 "$(ulimit -n)"
eventually admit 3 1
verdict "the node accepts connections again" $?
