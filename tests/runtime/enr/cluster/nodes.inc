# Runs nodes on the machines of machines.inc, with the commands and defaults that a user has. Node N
# runs on machine N. A script that sources this file needs jq.
. runtime/enr/cluster/machines.inc
: >"$scratch/out"

# ---- results ----

# Prints the result of a check. After a failure, it prints the logs and ends the test, because the
# later checks of a script depend on the earlier ones.
verdict() { # NAME STATUS
    [ "$2" = 0 ] && { echo "ok $1"; return; }
    echo "not ok $1"
    tail -n 25 "$scratch/out" "$scratch"/log* 2>/dev/null | sed 's/^/# /'
    exit 1
}

setup_failed() { # WHAT
    verdict "setup: $1" 1
}

eventually() { # COMMAND...: repeats the command until it succeeds, for up to 60 s
    deadline=$(($(date +%s) + 60))
    until "$@"; do
        [ "$(date +%s)" -lt $deadline ] || return 1
        sleep 0.3
    done
}

# ---- faults ----

# Makes the nodes that start from now on obey `fault`.
faulty_machines() {
    ${CC:-cc} -O -shared -fPIC -o "$scratch/machine.so" runtime/enr/cluster/machine.c ||
        setup_failed "machine.c builds"
}

# Gives a machine one of the faults in machine.c. Its node notices the fault within 100 ms.
fault() { # N clock|slept|skipped|eio|slow [VALUE]
    echo "${3:-1}" >"$scratch/machine$1.new"
    mv "$scratch/machine$1.new" "$scratch/machine$1.$2"
}

repair() { # N clock|eio|slow
    rm -f "$scratch/machine$1.$2"
}

isolate() { # N
    ip link set "port$1" nomaster
}

reconnect() { # N
    ip link set "port$1" master switch
}

# ---- nodes ----

run() { # N ARGUMENT...: runs enr on a machine, with its output in $scratch/out
    run_machine=$1
    shift
    on "$run_machine" timeout 60 enr "$@" >"$scratch/out" 2>&1
}

found() { # N [OPTION]...
    machines "$1"
    founder=$1
    shift
    run "$founder" init "$@"
}

invitation() { # N [OPTION]...: prints the address and the token of a new invitation
    inviter=$1
    shift
    run "$inviter" invite "$@" && sed -n 's/^ *enr join //p' "$scratch/out"
}

admit() { # N INVITER [OPTION]...: joins a node without starting it
    machines "$1"
    joiner=$1 words=$(invitation "$2") || return 1
    shift 2
    # shellcheck disable=SC2086
    run "$joiner" join $words --no-start "$@"
}

# Starts a node, and fails unless it responds. WRAPPER is a program that runs its arguments.
start() { # N [WRAPPER]
    preload=$(ls "$scratch/machine.so" 2>/dev/null)
    HOME=$scratch/home$1 MACHINE=$scratch/machine$1 LD_PRELOAD=$preload \
        ASAN_OPTIONS=${ASAN_OPTIONS:-}:verify_asan_link_order=0 \
        nsenter --net="/run/netns/m$1" ${2:+"$2"} enr node 2>>"$scratch/log$1" &
    echo $! >"$scratch/pid$1"
    eventually responds_or_has_exited "$1" && runs "$1" && query "$1" .id >"$scratch/id$1"
}

responds_or_has_exited() { # N
    ! runs "$1" || run "$1" status
}

runs() { # N
    kill -0 "$(cat "$scratch/pid$1")" 2>/dev/null
}

stop() { # N [SIGNAL]
    kill -s "${2:-TERM}" "$(cat "$scratch/pid$1")"
    wait "$(cat "$scratch/pid$1")" 2>/dev/null
}

crash() { # N
    stop "$1" KILL
}

# Node 1 creates a network, invites the other nodes, and pays each of them 1,000 credits. The first
# three nodes are the voters.
network() { # COUNT
    found 1 && start 1 || setup_failed "the founder starts"
    for member in $(seq 2 "$1"); do
        admit "$member" 1 && start "$member" || setup_failed "node $member joins"
        [ "$member" -gt 3 ] || eventually has_voters "$member" "$member" ||
            setup_failed "node $member becomes a voter"
    done
    for member in $(seq 2 "$1"); do
        eventually pays 1 "$member" 1000 || setup_failed "node $member is paid"
    done
}

# ---- queries and payments ----

id_of() { # N
    cat "$scratch/id$1"
}

query() { # N FILTER: applies a jq filter to the node's status
    on "$1" enr status --json 2>/dev/null | jq -r "$2"
}

is() { # N FILTER
    [ "$(query "$1" "$2")" = true ]
}

peer_is() { # N PEER FILTER: tests node N's record of another node
    is "$1" ".peers[] | select(.id == \"$(id_of "$2")\") | $3"
}

sees() { # N PEER
    peer_is "$1" "$2" '.state == "Alive"'
}

has_voters() { # N COUNT
    is "$1" "(.node.voters | length) == $2"
}

is_full_voter() { # N
    is "$1" '.is_voter and (.node.draining | not)'
}

has_finding() { # N CODE
    is "$1" "any(.findings[]; .code == \"$2\")"
}

has_right_clock() { # N
    is "$1" '(.now / 1000 - now | fabs) < 30 and all(.findings[]; .code | contains("clock") | not)'
}

pays() { # PAYER PAYEE [CREDITS]
    run "$1" pay "$(id_of "$2")" "${3:-1}"
}

# Succeeds once each node has paid the other. A payment needs a leader, a path to it, and
# a payee that the payer considers alive.
pay_each_other() { # N M
    eventually pays "$1" "$2" 100 && eventually pays "$2" "$1"
}
