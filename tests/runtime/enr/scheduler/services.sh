# RUN
# LONG
# WAITS
# NEEDS: enr:node namespaces unbound python3
# Runs a real DNS resolver as a service on two machines (network namespaces). When the first replica
# is overloaded, the scheduler starts a second one on the other machine, which keeps serving after
# the first machine dies.
. runtime/enr/cluster/machines.inc
verdict() { # name, whether it is so
    if [ "$2" = 0 ]; then echo "ok $1"; else echo "not ok $1"; fi
}
until_has() { # file, words: within 40 s
    for _ in $(seq 400); do
        grep -q "$2" "$1" 2>/dev/null && return 0
        sleep 0.1
    done
    tail -n 20 "$scratch"/journal*
    return 1
}

machines 1 2
for i in 1 2; do
    cat >"$scratch/unbound$i.conf" <<END
server:
    interface: 10.0.0.$i
    port: 5353
    access-control: 10.0.0.0/24 allow
    do-daemonize: no
    username: ""
    chroot: ""
    directory: "$scratch"
    pidfile: ""
    use-syslog: no
    logfile: "$scratch/unbound$i.log"
    local-zone: "fleet.local." static
    local-data: "host.fleet.local. A 10.9.8.7"
remote-control:
    control-enable: no
END
done
service() { # machine: the server may use a fiftieth of a processor, so that little makes much to do
    cat >>"$scratch/home$1/.enr/enr.toml" <<END

[[services]]
name = "dns"
command = ["unbound", "-d", "-c", "$scratch/unbound$1.conf"]
port = 5353
cpu_millicores = 20
isolate = false # writes to the scratch directory
on_change = ["sh", "-c", 'echo "\$@" >>$scratch/changed$1', "sh"]
END
}

on 1 enr init >"$scratch/out"
service 1
on 1 enr node 2>"$scratch/journal1" &
addresses=$scratch/home1/.enr/dns.addresses
until_has "$addresses" '^10.0.0.1:5353$'
verdict "the first machine runs the server" $?
for _ in $(seq 50); do
    on 2 python3 "$srcdir/tests/runtime/enr/scheduler/dns.py" ask 10.0.0.1:5353 && break
    sleep 0.1
done
verdict "it answers" $?

join=$(sed -n 's/^ *enr join/enr join/p' "$scratch/out")
# shellcheck disable=SC2086
on 2 $join --no-start >"$scratch/out" 2>&1
service 2
on 2 enr node 2>"$scratch/journal2" &
until_has "$scratch/home2/.enr/dns.addresses" '^10.0.0.1:5353$'
verdict "the second machine knows where it is, and runs none" $?
on 2 python3 "$srcdir/tests/runtime/enr/scheduler/dns.py" flood 10.0.0.1:5353 20 &
flood=$!
until_has "$scratch/journal1" 'service.overloaded'
verdict "pressure is noticed" $?
until_has "$scratch/journal1" 'service.searching' && until_has "$scratch/journal1" 'service.placed'
verdict "the others are asked, and one can take it" $?
until_has "$addresses" '^10.0.0.2:5353$' && grep -q '^10.0.0.1:5353$' "$addresses"
verdict "both servers are listed" $?
kill $flood 2>/dev/null
until_has "$scratch/changed2" '^10.0.0.1:5353 10.0.0.2:5353$\|^10.0.0.2:5353 10.0.0.1:5353$'
verdict "a program is told the addresses" $?
for _ in $(seq 50); do
    on 2 python3 "$srcdir/tests/runtime/enr/scheduler/dns.py" ask 10.0.0.2:5353 && break
    sleep 0.1
done

# Everything on the first machine dies. Who has the list gets an answer at the second try, after a second.
processes 1 | xargs kill -9
on 2 python3 "$srcdir/tests/runtime/enr/scheduler/dns.py" ask 10.0.0.1:5353 10.0.0.2:5353
verdict "the first machine is killed, and the other one answers" $?
until_has "$scratch/home2/.enr/dns.addresses" '^10.0.0.2:5353$'
for _ in $(seq 100); do
    [ "$(cat "$scratch/home2/.enr/dns.addresses")" = 10.0.0.2:5353 ] && break
    sleep 0.1
done
[ "$(cat "$scratch/home2/.enr/dns.addresses")" = 10.0.0.2:5353 ]
verdict "the dead one is not listed any more" $?
