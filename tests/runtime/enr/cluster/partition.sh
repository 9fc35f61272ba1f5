# RUN
# LONG
# WAITS
# NEEDS: enr:node namespaces
# Tests three machines in network namespaces. Each joins with one command; then the leader is
# partitioned from the others and reconnected.
. runtime/enr/cluster/machines.inc
machines 1 2 3
verdict() { # NAME STATUS
    if [ "$2" = 0 ]; then echo "ok $1"; else echo "not ok $1"; fi
}
id_of() { # MACHINE
    on "$1" enr status --json | sed -n 's/^{"id":"\([0-9a-f]*\)".*/\1/p'
}
until_says() { # MACHINE PATTERN: waits up to 60 s for the node's status to match
    for _ in $(seq 300); do
        on "$1" enr status --json 2>/dev/null | grep -q "$2" && return 0
        sleep 0.2
    done
    return 1
}

on 1 enr init >"$scratch/out"
on 1 enr node 2>"$scratch/journal1" &
until_says 1 '"is_leader":true'
verdict "the first machine founds a network" $?
for i in 2 3; do
    command=$(on 1 enr invite | sed -n 's/^ *enr join/enr join/p')
    # shellcheck disable=SC2086
    on $i $command 2>"$scratch/journal$i" &
    until_says $i '"connected":true'
    verdict "machine $i joins with one command" $?
done
for i in 1 2 3; do until_says $i '"is_voter":true'; done
until_says 1 '"voters":\["[0-9a-f]*","[0-9a-f]*","[0-9a-f]*"\]'
verdict "all three are voters" $?

pays() { # PAYER PAYEE CREDITS: retries for up to 20 s
    payee=$(id_of "$2")
    for _ in $(seq 100); do
        on "$1" enr pay "$payee" "$3" >"$scratch/out" 2>&1 && return 0
        sleep 0.2
    done
    return 1
}
pays 1 2 100 && pays 1 3 100
verdict "the first machine pays the others" $?

# --- the leader is partitioned
leader=0
for i in 1 2 3; do on $i enr status --json | grep -q '"is_leader":true' && leader=$i; done
old=$(id_of $leader)
other=$((leader % 3 + 1))
ip link set "port$leader" down
replaced=1
for _ in $(seq 40); do
    on $other enr status --json | grep '"nexus":"' | grep -qv "\"nexus\":\"$old\"" && replaced=0 && break
    sleep 0.2
done
verdict "the others have a leader without it" $replaced
third=$((6 - leader - other))
pays $other $third 7
verdict "the others go on paying" $?
payee=$(id_of $other)
on $leader enr pay "$payee" 5 >"$scratch/out"
code=$?
[ $code = 1 ] || [ $code = 3 ] # status 3: the outcome is unknown
verdict "the partitioned machine does not confirm a payment" $?
ip link set "port$leader" up
until_says $leader '"is_leader":false'
paid=$(on $third enr status | sed -n 's/.*It has \([0-9]*\) credits.*/\1/p')
same=1
for _ in $(seq 200); do
    for i in 1 2 3; do on $i enr balance --stale | grep -v ^Stale >"$scratch/balance$i"; done
    [ -s "$scratch/balance1" ] && cmp -s "$scratch/balance1" "$scratch/balance2" &&
        cmp -s "$scratch/balance1" "$scratch/balance3" && same=0 && break
    sleep 0.2
done
verdict "after the partition heals, all replicas agree" $same
[ "$(grep -c " $paid " "$scratch/balance$leader")" -ge 1 ]
verdict "it has the payments that it missed" $?
