# RUN
# WAITS
# NEEDS: enr:node python3
# Tests nodes as processes: crashes, corrupt files, joining, invalid configurations, and requests
# that a node must reject.
set -u
TMPDIR=$scratch
export TMPDIR
port=$DOLC_TEST_PORT
pids=
trap 'for pid in $pids; do kill "$pid" 2>/dev/null; done' EXIT
verdict() { # NAME STATUS
    if [ "$2" = 0 ]; then echo "ok $1"; else echo "not ok $1"; fi
}
run() { # DIRECTORY
    enr node --config "$1/enr.toml" 2>>"$1/journal" &
    pids="$pids $!"
}
stop() {
    for pid in $pids; do kill "$pid" 2>/dev/null; done
    wait
    pids=
}
until_says() { # DIRECTORY PATTERN: waits up to 40 s for the node's status to match
    for _ in $(seq 200); do
        enr status --json --config "$1/enr.toml" 2>/dev/null | grep -q "$2" && return 0
        sleep 0.2
    done
    return 1
}

# KILLS=1000 runs a longer test.
enr up --nodes 3 --port $port --kill "${KILLS:-4}" >"$scratch/out" 2>&1
verdict "nodes are killed, and no confirmed payment is lost" $?
grep -q 'No confirmed payment was lost' "$scratch/out" ||
    tail -n 20 "$scratch/out" "$scratch"/enr-up-*/node*/journal

# --- corruption
enr up --nodes 3 --port $port --seconds 4 --quiet --keep >"$scratch/out" 2>&1
verdict "a small network runs" $?
root_dir=$(sed -n 's/^Data directories kept in //p' "$scratch/out")
flip() { # FILE: flips one bit in the middle
    python3 -c 'import sys
with open(sys.argv[1], "r+b") as file:
    data = bytearray(file.read())
    data[len(data) // 2] ^= 4
    file.seek(0)
    file.write(data)' "$1"
}
enr log verify --config "$root_dir/node2/enr.toml" >/dev/null
verdict "the log is good" $?
flip "$root_dir/node2/ledger.wal"
enr log verify --config "$root_dir/node2/enr.toml" >"$scratch/out"
[ $? = 1 ] && grep -q 'damaged at byte [0-9]*: .*Records up to [0-9]* were confirmed' "$scratch/out"
verdict "damage is reported with its place" $?
# Rewrite the first record in format 1, with a valid checksum.
cp -r "$root_dir/node1" "$scratch/older"
python3 - "$scratch/older/ledger.wal" <<'P'
import hashlib, sys
with open(sys.argv[1], "r+b") as file:
    data = file.read()
    size = int.from_bytes(data[4:8], "little")
    head = b"ENRL" + data[4:48]
    check = hashlib.blake2b(head + data[80:80 + size], digest_size=32).digest()
    file.seek(0)
    file.write(head + check)
P
cksum "$scratch/older/ledger.wal" >"$scratch/before"
enr log verify --config "$scratch/older/enr.toml" >"$scratch/out"
[ $? = 2 ] && grep -q 'cannot be used at byte 0: another version' "$scratch/out"
verdict "the log of another version is not called damaged" $?
timeout 20 enr node --config "$scratch/older/enr.toml" 2>"$scratch/out"
[ $? = 2 ] && grep -q 'in format 1; this version reads format [0-9]' "$scratch/out" &&
    cksum "$scratch/older/ledger.wal" | cmp -s - "$scratch/before"
verdict "a node refuses to start with a log of another version, and leaves it unchanged" $?
for i in 1 2 3; do run "$root_dir/node$i"; done
until_says "$root_dir/node2" '"is_voter":true'
verdict "a node with a corrupt log recovers the ledger from its peers" $?
grep -q ' wal.quarantined: ' "$root_dir/node2/journal" && ls "$root_dir/node2"/ledger.wal.damaged-* >/dev/null
verdict "the damaged log is kept" $?
until_says "$root_dir/node1" '"nexus":"'
replica_of() { # NODE
    enr balance --stale --config "$root_dir/$1/enr.toml" |
        awk '/^Stale/ { is_replica = /replica/; next } { lines = lines $0 "\n" }
            END { if (is_replica) printf "%s", lines }'
}
for _ in $(seq 50); do
    replica_of node1 >"$scratch/first"
    replica_of node2 >"$scratch/second"
    [ -s "$scratch/first" ] && cmp -s "$scratch/first" "$scratch/second" && break
    sleep 0.2
done
[ -s "$scratch/first" ] && cmp -s "$scratch/first" "$scratch/second"
verdict "both replicas have the same balances" $?

# If the leader is killed, another must replace it within 8 s, and all nodes must follow that one.
leader=0
for i in 1 2 3; do
    enr status --json --config "$root_dir/node$i/enr.toml" | grep -q '"is_leader":true' && leader=$i
done
follower=$((leader % 3 + 1))
third=$((follower % 3 + 1))
enr bid gpu 4 10 --config "$root_dir/node$follower/enr.toml" >"$scratch/out"
grep -q '^4 units are open in the market' "$scratch/out"
verdict "a bid waits in the market" $?
old=$(enr status --config "$root_dir/node$leader/enr.toml" | head -n 1)
# shellcheck disable=SC2086
kill -9 "$(echo $pids | cut -d ' ' -f $leader)"
replaced=1
for _ in $(seq 40); do
    enr status --json --config "$root_dir/node$follower/enr.toml" | grep '"nexus":"' |
        grep -qv "\"nexus\":\"$old" && replaced=0 && break
    sleep 0.2
done
verdict "a killed leader is replaced" $replaced
sold=1
for _ in $(seq 40); do
    enr ask gpu 4 10 --config "$root_dir/node$third/enr.toml" >"$scratch/out" 2>&1 &&
        grep -q '^Sold to [^ :]*: 4 units for 10 credits each' "$scratch/out" && sold=0 && break
    sleep 0.2
done
verdict "the bid is filled under the new leader" $sold
until_says "$root_dir/node$follower" 'has sold 4 units for 10 credits each'
verdict "the bid's owner is notified" $?
shown=1 # a follower learns the price with the next heartbeat
for _ in $(seq 40); do
    enr market --config "$root_dir/node$third/enr.toml" | grep -qx 'Gpu: the latest price was 10' && shown=0 && break
    sleep 0.2
done
verdict "the market shows the price" $shown
enr cancel 12 --config "$root_dir/node$third/enr.toml" >"$scratch/out"
[ $? = 1 ] && grep -q '^Refused: this node.s region has no such order, trade or reservation' "$scratch/out"
verdict "an unknown order cannot be withdrawn" $?
enr cancel 12 --json --config "$root_dir/node$third/enr.toml" >"$scratch/out"
[ $? = 1 ] && grep -q '"reason":"unknown_id"' "$scratch/out"
verdict "the exit status is the same with --json" $?
enr bid gpu 1 99999999999 --json --config "$root_dir/node$third/enr.toml" >"$scratch/out"
[ $? = 1 ] && grep -q '"message":"too few credits: [0-9]* needed, [0-9]* available\. ' "$scratch/out"
verdict "a refused bid tells why" $?
enr bid 'cpu&price=7' 1 3 --config "$root_dir/node$third/enr.toml" >"$scratch/out" 2>&1
[ $? = 2 ] && grep -q 'needs cpu, memory' "$scratch/out"
verdict "a resource cannot change the price" $?
stop

# --- a network that grows
first=$scratch/first-node second=$scratch/second-node
enr init --data-dir "$first" --address 127.0.0.1:$port --http 127.0.0.1:$((port + 1)) >"$scratch/out"
verdict "enr init founds a network" $?
token=$(sed -n 's/^ *enr join [^ ]* //p' "$scratch/out")
enr init --data-dir "$first" >"$scratch/out" 2>&1
[ $? = 2 ] && grep -q 'enr.toml: File exists' "$scratch/out"
verdict "enr init overwrites nothing" $?
run "$first"
until_says "$first" '"is_leader":true'
verdict "a single node becomes the leader" $?
join() { # DIRECTORY [OPTION]...
    target=$1
    shift
    enr join 127.0.0.1:$port "$token" --data-dir "$target" --address 127.0.0.1:$((port + 2)) \
        --http 127.0.0.1:$((port + 3)) --no-start "$@" >"$scratch/out" 2>&1
}
join "$second"
verdict "another machine joins with one command" $?
join "$scratch/third-node"
[ $? = 2 ] && grep -q 'used already' "$scratch/out"
verdict "a token works once" $?
ENR_RECORD=$second/record
export ENR_RECORD
run "$second"
unset ENR_RECORD
until_says "$first" '"connected":true,"state":"Alive".*"connected":true,"state":"Alive"'
name=$(enr members --config "$first/enr.toml" | sed -n '3s/ .*//p')
paid=1
for _ in $(seq 50); do
    enr pay "$name" 25 --config "$first/enr.toml" >"$scratch/out" 2>&1 && paid=0 && break
    sleep 0.2
done
verdict "the new node is paid" $paid

# --- requests
ask() { # METHOD PATH HEADER EXPECTED_STATUS
    python3 - "$@" $((port + 1)) <<'P'
import http.client, sys
method, path, header, expected, port = sys.argv[1:]
connection = http.client.HTTPConnection("127.0.0.1", int(port), timeout=10)
name, _, value = header.partition(": ")
connection.request(method, path, headers={name: value})
sys.exit(connection.getresponse().status != int(expected))
P
}
ask GET / "Accept: text/html" 200
verdict "the node serves its page" $?
ask GET /v1/openapi.json "Accept: */*" 200
verdict "the node describes its interface" $?
ask GET /v1/status "Host: evil.example" 403
verdict "another Host is refused" $?
ask GET /v1/status "Origin: http://evil.example" 403
verdict "another Origin is refused" $?
ask GET /v1/status "Accept: */*" 401
verdict "the status needs the token" $?
ask POST "/v1/pay?to=$name&amount=5" "Authorization: Bearer $(cat "$first/api.token")" 404
verdict "nobody pays over TCP" $?
refused=0
for amount in 18446744073709551615 9223372036854775808 400000000000000000; do
    enr pay "$name" $amount --config "$first/enr.toml" >"$scratch/out" 2>&1
    [ $? = 1 ] && grep -q '^Refused' "$scratch/out" || refused=1
done
verdict "absurd amounts are refused at once" $refused
negative=0
for command in "pay $name -5" "reserve $name -5" "pay -5" "price $name $name -5"; do
    # shellcheck disable=SC2086
    enr $command --config "$first/enr.toml" >"$scratch/out" 2>&1
    [ $? = 2 ] && grep -q "^enr: '-5': an amount cannot be negative" "$scratch/out" || negative=1
done
verdict "an amount cannot be negative" $negative
enr gates --config "$first/enr.toml" | grep -q 'All gates are open'
verdict "all gates are open" $?
timeout 3 enr top --config "$first/enr.toml" | grep -q "^$name  *[a-z0-9-]*  *Alive"
verdict "enr top shows who is there" $?

# --- a full disk, and traffic from unknown peers
limit() { # PID BYTES: sets the process's maximum file size
    python3 -c 'import resource, sys
resource.prlimit(int(sys.argv[1]), resource.RLIMIT_FSIZE, (int(sys.argv[2]), -1))' "$1" "$2"
}
server=${pids# }
server=${server%% *}
limit "$server" 100
enr pay "$name" 25 --config "$first/enr.toml" >"$scratch/out" 2>&1
[ $? = 3 ] && grep -q 'outcome is unknown' "$scratch/out" && until_says "$first" 'acknowledges no entries'
verdict "nothing is acknowledged while the disk is full" $?
limit "$server" -1
until_says "$first" 'writable again'
verdict "writes resume when the disk has space again" $?
python3 - $port <<'P'
import os, socket, sys, time
address = ("127.0.0.1", int(sys.argv[1]))
datagrams = socket.socket(socket.AF_INET, socket.SOCK_DGRAM)
for size in range(0, 3000, 3):
    datagrams.sendto(os.urandom(size), address)
silent = [socket.create_connection(address) for _ in range(300)]
for one in silent[::2]:
    try:
        one.sendall(b"ENR\x02" + os.urandom(5000))
    except OSError:
        pass
time.sleep(1)
P
paid=1
for _ in $(seq 50); do
    enr pay "$name" 25 --config "$first/enr.toml" >"$scratch/out" 2>&1 && paid=0 && break
    sleep 0.2
done
verdict "payments succeed despite hostile traffic" $paid

enr backup "$scratch/backup" --config "$first/enr.toml" >"$scratch/out"
[ $? = 0 ] && enr log verify --config "$scratch/backup/enr.toml" >/dev/null
verdict "a running node is copied" $?
enr restore "$scratch/backup" --config "$first/enr.toml" >"$scratch/out" 2>&1
[ $? = 2 ] && grep -q 'this node has peers' "$scratch/out"
verdict "a backup is not restored on a node that has peers" $?
stop
enr replay "$second/record" >"$scratch/out"
[ $? = 0 ] && grep -q ', as it was$' "$scratch/out"
verdict "replaying the recorded inputs reproduces the state" $?

# --- a single node has no replica to recover from
rm -rf "$first/logs" # with the other nodes' certificates
flip "$first/ledger.wal"
enr node --config "$first/enr.toml" >"$scratch/out" 2>&1
[ $? = 2 ] && grep -q 'node.start_failed: This is the only node' "$scratch/out"
verdict "a damaged node that is alone does not start" $?
enr restore "$scratch/backup" --config "$first/enr.toml" >/dev/null && run "$first"
until_says "$first" '"credits":{"amount":2000000}'
verdict "a single node recovers from a backup" $?
stop

# --- invalid configuration files
refused() { # EXPECTED_ERROR PATTERN REPLACEMENT
    sed "s/$2/$3/" "$second/enr.toml" >"$second/wrong.toml"
    enr node --config "$second/wrong.toml" >"$scratch/out" 2>&1
    [ $? = 2 ] && grep -q "wrong.toml:$1" "$scratch/out"
    verdict "wrong.toml:$1" $?
}
refused '9: node.region: ' 'region = 0' 'region = -1'
refused '7: node.role: ' '"Leaf"' '"Boss"'
refused '6: node.key_fil: unknown' 'key_file' 'key_fil'
refused '17: gossip.listen_address: ' '^listen_address.*' 'listen_address = "here"'
refused '16: credits.min_balance: violates' '^.gossip.$' '[credits]\nmin_balance = 5000\n[gossip]'
refused '16: revival.tax_rate: this setting is network-wide' '^.gossip.$' '[revival]\ntax_rate = 0.01\n[gossip]'
refused "16: gateway.cache_lasts: this setting was renamed to 'cache_ttl'" '^.gossip.$' \
    '[gateway]\ncache_lasts = 5\n[gossip]'
services='[[services]]\nname = "a"\ncommand = ["a"]\nport = 1\n[[services]]\nname = "b"\ncommand = ["b"]'
refused '22: services.1..port: violates' '^.gossip.$' "$services\nport = 0\n[gossip]"
refused '22: services.1..port: expected' '^.gossip.$' "$services\nport = true\n[gossip]"
refused '19: services.1.: missing field port' '^.gossip.$' "$services\n[gossip]"
