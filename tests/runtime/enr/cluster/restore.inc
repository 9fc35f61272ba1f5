# Functions for the tests that restore a voter of three from an old copy of its data directory.
. runtime/enr/cluster/nodes.inc

data_of() { # N
    dirname "$(find "$scratch/home$1" -name node.key)"
}

balance_of() { # N OWNER: prints a balance in node N's replica
    query "$1" ".node.balances[\"$(id_of "$2")\"].amount"
}

has_balance() { # N OWNER AMOUNT
    [ "$(balance_of "$1" "$2")" = "$3" ]
}

has_logged() { # N EVENT
    grep -q " $2: " "$scratch/log$1"
}

restore() { # N DIRECTORY
    data=$(data_of "$1")
    rm -r "$data" && mv "$2" "$data"
}

has_grown() { # N OWNER AMOUNT
    [ "$(balance_of "$1" "$2")" -gt "$3" ]
}

is_blocked_or_leads() {
    has_logged 2 raft.log_unverified || is 2 .is_leader || is 3 .is_leader
}

# Node 3 is down while nodes 1 and 2 confirm ten payments. Then the power fails. Node 2 starts from
# the old copy, node 3 returns, and node 1, which alone has the payments, returns last.
restore_without_leader() { # DIRECTORY
    before=$(balance_of 1 2)
    crash 3
    for _ in $(seq 10); do eventually pays 1 2 100 || setup_failed "a payment is confirmed"; done
    run 1 balance "$(id_of 2)"
    expected=$(balance_of 1 2)
    [ "$expected" -gt $((before + 900)) ] || setup_failed "node 1 has applied the payments"
    crash 1
    crash 2
    restore 2 "$1" && start 2 && start 3 || setup_failed "nodes 2 and 3 start"
    eventually is_blocked_or_leads && ! is 2 .is_leader && ! is 3 .is_leader
    verdict "no leader is elected with the vote of the restored node" $?
    start 1 && eventually pays 3 1
    verdict "the region pays again when the last voter returns" $?
    for i in 1 2 3; do
        eventually has_balance $i 2 "$expected"
        verdict "node $i has every confirmed payment" $?
    done
    ! grep -q log.forked "$scratch"/log? && eventually pays 2 3
    verdict "the restored node is not isolated" $?
}
