# RUN
# CHECKS: 6
# SLOW
# Tests the speed of gossip and of failure detection: first with many runs of the gossip module
# alone, then with complete nodes in a network whose nexus is killed.
set -u
verdict() { # name, exit status
    if [ "$2" = 0 ]; then echo "ok $1"; else echo "not ok $1"; fi
}

"$builddir/tests/runtime/enr/sim/gossip" all >"$scratch/gossip" 2>&1
verdict "gossip reaches all nodes in time" $?
grep '^[0-9]* nodes:' "$scratch/gossip" | sed 's/^/# /'

# Prints the maximum time in seconds on the matching lines of `enr dev sim` reports.
slowest() { # words before the time, file...
    words=$1
    shift
    sed -n "s/.*$words.*, \([0-9.]*\) s after .*/\1/p" "$@" | sort -n | tail -n 1
}

# Kills a nexus in several runs. Prints how long it took until all others suspected it, and until
# its region followed another one.
kill_nexus() { # nodes, second of the death, seeds, limit for suspicion in s
    : >"$scratch/runs"
    seed=0
    while [ "$seed" -lt "$3" ]; do
        seed=$((seed + 1))
        enr dev sim --nodes "$1" --seconds $(($2 + 12)) --kill "nexus@$2" --seed "$seed" \
            >>"$scratch/runs" || echo "a run failed" >>"$scratch/runs"
    done
    missed=$(slowest 'is suspected by all' "$scratch/runs")
    followed=$(slowest 'nodes follow' "$scratch/runs")
    echo "# $1 nodes: suspected after $missed s, replaced after $followed s ($3 runs)"
    [ "$(grep -c 'is suspected by all' "$scratch/runs")" = "$3" ] &&
        [ "$(grep -c 'nodes follow' "$scratch/runs")" = "$3" ] &&
        awk "BEGIN { exit !($missed <= $4 && $followed <= 8) }"
    verdict "a silent nexus among $1 nodes is noticed in time" $?
}
kill_nexus 24 30 20 5
kill_nexus 1000 10 2 8

# Prints how often live nodes are suspected when frames are lost and nodes pause.
alarms() { # label, arguments of enr dev sim...
    label=$1
    shift
    enr dev sim --quiet --seconds 600 "$@" >"$scratch/alarms"
    count=$(sed -n 's/^refuted  *\([0-9]*\) false suspicions.*/\1/p' "$scratch/alarms")
    echo "# 24 nodes, ten minutes, $label: suspected $count times a node that was alive"
    [ -n "$count" ]
    verdict "false suspicions are counted ($label)" $?
}
alarms "1 % loss"
alarms "10 % loss" --loss 10
alarms "10 % loss and three pauses" --loss 10 --pause 3@100+5 --pause 3@200+10 --pause 3@300+20
