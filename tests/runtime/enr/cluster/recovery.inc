# Helpers for the tests of `enr recover` and `enr follow`.
. runtime/enr/cluster/nodes.inc

data_of() { # N: prints the path of the data directory
    echo "$scratch/home$1/.enr"
}

destroy() { # N...
    for victim; do
        crash "$victim"
        rm -r "$(data_of "$victim")"
    done
}

plan() { # N FILTER: applies a jq filter to what `enr recover` would do
    on "$1" enr recover --dry-run --json 2>/dev/null | jq -r "$2"
}

# After a change of voters, recovery needs --force until the new voters have signed a snapshot.
would_recover() { # N OWNER CREDITS
    [ "$(plan "$1" "select(all(.snapshots[]; .has_majority)) | .balances[\"$(id_of "$2")\"]")" = \
        "$3" ]
}

# Prints a node's credits in the ledger of node N's region, by a linearizable read.
balance() { # N OWNER
    on "$1" enr balance --json 2>/dev/null | jq -r ".balances[\"$(id_of "$2")\"].total"
}

has_balance() { # N OWNER CREDITS
    [ "$(balance "$1" "$2")" = "$3" ]
}

follow() { # N INVITER [OPTION]...
    follower=$1 words=$(invitation "$2") || return 1
    shift 2
    # shellcheck disable=SC2086
    run "$follower" follow $words "$@"
}

said() { # PATTERN: searches the output of the last command
    grep -q -e "$1" "$scratch/out"
}
