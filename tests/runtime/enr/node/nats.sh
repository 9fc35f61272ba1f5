# RUN
# LONG
# WAITS
# NEEDS: enr:node nats-server python3
# Three nodes run the same payments twice: over direct connections, and over a NATS server that is
# restarted midway. Both runs must end with the same balances.
set -u
TMPDIR=$scratch
export TMPDIR
port=$DOLC_TEST_PORT
pids=
trap 'for pid in $pids; do kill "$pid" 2>/dev/null; done; wait' EXIT
verdict() { # NAME STATUS
    if [ "$2" = 0 ]; then echo "ok $1"; else echo "not ok $1"; fi
}
serve() {
    nats-server -a 127.0.0.1 -p $((port + 9)) >>"$scratch/nats.log" 2>&1 &
    server=$!
    pids="$pids $server"
}
until_says() { # DIRECTORY PATTERN: waits up to 40 s for the node's status to match
    for _ in $(seq 200); do
        enr status --json --config "$1/enr.toml" 2>/dev/null | grep -q "$2" && return 0
        sleep 0.2
    done
    return 1
}

# Create a network, and copy it so that both runs start with the same ledger.
enr up --nodes 3 --port $port --seconds 1 --idle --quiet --keep >"$scratch/out" 2>&1
root_dir=$(sed -n 's/^Data directories kept in //p' "$scratch/out")
rm -f "$root_dir"/node*/journal
mv "$root_dir" "$scratch/direct"
cp -r "$scratch/direct" "$scratch/bus"
for i in 1 2 3; do
    sed -i "/^\[gossip\]/a bus = \"nats://127.0.0.1:$((port + 9))\"" "$scratch/bus/node$i/enr.toml"
done

pay() { # PAYER_DIRECTORY PAYMENT: retries until the payment succeeds
    PYTHONPATH=runtime/enr/node python3 -B - "$1" "$2" <<'P'
import json, sys, time, uuid
from unix_http import Connection
root_dir, line = sys.argv[1:]
key = uuid.uuid4().hex
for _ in range(100):
    connection = Connection(root_dir)
    connection.request("POST", "/v1/payments", line + "\n", {"Idempotency-Key": key})
    end = json.load(connection.getresponse()).get("status")
    if end == "paid":
        sys.exit(0)
    if end == "refused":  # a refusal is final for its key
        key = uuid.uuid4().hex
    time.sleep(0.2)
sys.exit(1)
P
}
run() { # NETWORK_DIRECTORY: stores the final balances in $accounts
    nodes=
    for i in 1 2 3; do
        enr node --config "$1/node$i/enr.toml" 2>>"$1/node$i/journal" &
        nodes="$nodes $!"
    done
    pids="$pids $nodes"
    for i in 1 2 3; do until_says "$1/node$i" '"nexus":"'; done
    for i in 1 2 3; do eval "name$i=\$(enr status --config '$1/node$i/enr.toml' | head -n 1)"; done
    paid=0
    for round in 1 2 3 4 5; do
        pay "$1/node1" "$name2 $((round * 100))" && pay "$1/node2" "$name3 $((round * 7))" &&
            pay "$1/node3" "$name1 1" || paid=1
        if [ $round = 3 ] && [ "$1" = "$scratch/bus" ]; then
            kill "$server"
            wait "$server" 2>/dev/null
            serve
            sleep 1
            until_says "$1/node1" '"nexus":"'
        fi
    done
    for _ in $(seq 50); do
        accounts=$(for i in 1 2 3; do
            enr status --json --config "$1/node$i/enr.toml" | sed -n 's/.*"accounts_hash":"\([0-9a-f]*\)".*/\1/p'
        done | sort -u)
        [ "$(echo "$accounts" | wc -w)" = 1 ] && break
        sleep 0.2
    done
    # shellcheck disable=SC2086
    kill $nodes
    # shellcheck disable=SC2086
    wait $nodes
}

run "$scratch/direct"
[ $paid = 0 ]
verdict "payments with direct connections" $?
direct=$accounts
serve
run "$scratch/bus"
[ $paid = 0 ]
verdict "payments over a NATS server" $?
[ "$(echo "$direct" | wc -w)" = 1 ] && [ "$direct" = "$accounts" ]
verdict "both end with the same accounts" $?
# No node may have logged an error.
grep -qi 'cannot\|Z error ' "$scratch"/bus/node*/journal
[ $? = 1 ]
verdict "no node reports a problem" $?

# A sender on the bus tries to inject a NATS command through its name.
enr node --config "$scratch/bus/node1/enr.toml" 2>>"$scratch/bus/node1/journal" &
node=$!
pids="$pids $node"
until_says "$scratch/bus/node1" '"is_leader"'
python3 - $((port + 9)) "$name1" <<'P'
import socket, sys
connection = socket.create_connection(("127.0.0.1", int(sys.argv[1])), 20)
lines = connection.makefile("rb")
def until(word):
    return next(line for line in lines if word in line)
connection.sendall(b'CONNECT {"verbose": false}\r\nSUB enr.> 1\r\nSUB stolen 2\r\n')
network = until(b"MSG enr.").split(b".")[1] # from the node's connection attempts
name = b"x 0\r\n\r\nPUB stolen 2\r\nhi\r\nPUB zzz"
assert len(name) == 32
for load in 2, 3:
    message = bytes([load]) + name + b"12345678" + b"hello"
    connection.sendall(b"PUB enr.%s.%s %d\r\n%s\r\n" %
                       (network, sys.argv[2].encode(), len(message), message))
connection.settimeout(3)
try:
    for _ in range(20): # the node keeps trying to connect
        if b"MSG stolen" in until(b"MSG"):
            sys.exit(1)
except TimeoutError:
    pass
P
verdict "a sender's name cannot inject a NATS command" $?
kill $node
wait $node
kill $server
sed -i 's|^bus = .*|bus = "amqp://here"|' "$scratch/bus/node1/enr.toml"
enr node --config "$scratch/bus/node1/enr.toml" >"$scratch/out" 2>&1
[ $? = 2 ] && grep -q 'gossip.bus: invalid URL' "$scratch/out"
verdict "another kind of bus is refused" $?
