# RUN
# WAITS
# NEEDS: enr:node namespaces sqlite3
# Runs every command of docs/enr/how-to/operations.md verbatim, on machines that are network
# namespaces. Placeholders such as NODE are replaced with real values.
. runtime/enr/cluster/machines.inc
machines 1 2 3 4
verdict() { # NAME STATUS
    if [ "$2" = 0 ]; then echo "ok $1"; else echo "not ok $1"; cat "$scratch/out"; fi
}

# Extract the commands from the document's code blocks, without their comments.
awk '/^```/ { fence = !fence; inside = fence && $0 == "```"; next } inside { sub(/  *#.*/, ""); print }' \
    ../docs/enr/how-to/operations.md | sort -u >"$scratch/commands"
: >"$scratch/done"
NODE=- BUYER=- SELLER=- TOKEN=- RESERVATION=- TRADE=-
DIR=$scratch/backup FILE=$scratch/record
shell() { # machine, shell command
    on "$1" sh -c "$2"
}
run() { # machine, command of the document
    grep -qxF -- "$2" "$scratch/commands" || echo "not ok '$2' is the document"
    printf '%s\n' "$2" >>"$scratch/done"
    command=$(printf '%s\n' "$2" | sed "s/\bNODE\b/$NODE/; s/\bBUYER\b/$BUYER/; s/\bSELLER\b/$SELLER/
        s/\bTOKEN\b/$TOKEN/; s/\bRESERVATION\b/$RESERVATION/; s/\bTRADE\b/$TRADE/
        s|\bDIR\b|$DIR|; s|\bFILE\b|$FILE|")
    shell "$1" "$command"
}
check() { # MACHINE COMMAND EXPECTED_OUTPUT
    run "$1" "$2" >"$scratch/out" 2>&1 && grep -q "$3" "$scratch/out"
    verdict "$2" $?
}
until_says() { # MACHINE PATTERN: waits up to 60 s for the node's status to match
    for _ in $(seq 300); do
        shell "$1" 'enr status --json' 2>/dev/null | grep -q "$2" && return 0
        sleep 0.2
    done
    return 1
}
start() { # machine
    run "$1" 'enr node' 2>>"$scratch/journal$1" &
}
ends() { # MACHINE: waits up to 10 s for the node to exit
    for _ in $(seq 100); do
        [ -z "$(processes "$1")" ] && return 0
        sleep 0.1
    done
    return 1
}
halt() { # machine
    processes "$1" | xargs -r kill
    ends "$1"
}

grep -qxF 'enr up' "$scratch/commands" && echo 'enr up' >>"$scratch/done"
shell 4 'enr up --seconds 1' >"$scratch/out" 2>&1
grep -q '5 nodes run' "$scratch/out"
verdict 'enr up' $?

# --- a network of three machines
check 1 'enr init' 'enr join 10.0.0.1:7946'
start 1
until_says 1 '"is_leader":true'
verdict "enr node" $?
for i in 2 3; do
    TOKEN=$(shell 1 'enr invite' | sed -n 's/^ *enr join [^ ]* //p')
    run $i 'enr join 10.0.0.1:7946 TOKEN' 2>"$scratch/journal$i" &
    until_says $i '"is_voter":true'
    verdict "enr join: machine $i" $?
done
BUYER=$(shell 1 'enr status' | head -n 1)
NODE=$(shell 2 'enr status' | head -n 1)
SELLER=$NODE

# --- every day
check 1 'enr status' 'is a voter'
check 1 'enr members' "^$NODE  *[a-z0-9-]*  *Alive"
check 1 'enr balance' "^$BUYER  *1000000 "
check 1 'enr gates' 'All gates are open'
check 1 'enr price BUYER SELLER' '100 for the seller'
check 3 'enr price BUYER SELLER' '100 for the seller' # by another node
check 1 'enr pay NODE 25' 'Paid 25 credits'
check 3 'enr balance NODE' "^$NODE  *25 "
check 1 'enr balance --stale' '^Stale read: .* s old'
check 1 'enr reserve NODE 25' 'Reserved 25 credits'
RESERVATION=$(sed -n 's/^ *enr pay //p' "$scratch/out")
check 1 'enr pay RESERVATION' 'Paid 25 credits'
check 1 'enr ask cpu 5 12' '5 units are open'
check 1 'enr bid cpu 5 12' '5 units are open' # a self-trade cancels the ask
check 1 'enr market' 'bid  *5 units for  *12 credits'
check 1 'enr log verify' 'records are valid'
echo 'enr top' >>"$scratch/done"
shell 1 'timeout 3 enr top' | grep -q "^$NODE  *[a-z0-9-]*  *Alive"
verdict 'enr top' $?
query=$(grep '^sqlite3' "$scratch/commands")
for _ in $(seq 300); do # the SQL export lags behind the ledger
    shell 1 "$query" 2>/dev/null | grep -q "^$NODE|50$" && break
    sleep 0.2
done
check 1 "$query" "^$NODE|50$"

# --- maintenance
check 1 'enr drain' 'can be stopped'
shell 1 'enr pay '"$NODE"' 5' >"$scratch/out" 2>&1
verdict "a drained node can still pay" $?
shell 2 "enr pay $BUYER 5" >"$scratch/out" 2>&1
[ $? = 1 ]
verdict "nothing is bought from a drained node" $?
halt 1
until_says 2 '"nexus":"'
for _ in $(seq 100); do
    shell 2 "enr pay $(shell 3 'enr status' | head -n 1) 5" >"$scratch/out" 2>&1 && break
    sleep 0.2
done
grep -q Paid "$scratch/out"
verdict "the others continue during maintenance" $?
start 1
until_says 1 '"is_voter":true'
verdict "it takes part again when it starts" $?

# --- a key leaked
credits() { # MACHINE: prints the balance of $NODE
    shell "$1" 'enr balance' | awk -v id="$NODE" '$1 == id { print $2 }'
}
before=$(credits 2)
cp "$scratch/home2/.enr/node.key" "$scratch/old.key"
shell 2 "enr backup $scratch/thief" >/dev/null
mkdir "$scratch/home2/.enr/node.key.new"
! shell 2 'enr rekey' >"$scratch/out" 2>&1 && cmp -s "$scratch/home2/.enr/node.key" "$scratch/old.key"
verdict "a node keeps its key while the new one cannot be written" $?
rmdir "$scratch/home2/.enr/node.key.new"
check 2 'enr rekey' 'runs with a new key'
until_says 2 '"is_voter":true' && until_says 2 '"nexus":"'
verdict "the node takes part with its new key" $?
! cmp -s "$scratch/home2/.enr/node.key" "$scratch/old.key" && [ "$(credits 2)" = "$before" ]
verdict "it keeps its id and its credits" $?
# An attacker runs a node with the old key.
rm "$scratch/thief"/ledger.*
sed -i 's/10.0.0.2/10.0.0.4/' "$scratch/thief/enr.toml"
shell 4 "enr node --config $scratch/thief/enr.toml" 2>"$scratch/out" &
for _ in $(seq 300); do
    shell 4 "enr status --json --config $scratch/thief/enr.toml" 2>/dev/null >"$scratch/status"
    grep -q '"not_a_member"' "$scratch/status" && break
    sleep 0.2
done
! shell 4 "enr pay $BUYER 5 --timeout 5 --config $scratch/thief/enr.toml" >>"$scratch/out" 2>&1 &&
    grep -q '"not_a_member"' "$scratch/status" && [ "$(credits 2)" = "$before" ]
verdict "nobody can pay with the old key" $?
halt 4
NODE=$(shell 3 'enr status' | head -n 1)
check 1 'enr revoke NODE' 'is revoked'
until_says 3 '"node.re[fv]' && shell 1 'enr members' | grep -q "^$NODE  *[a-z0-9-]*  *Revoked"
verdict "a revoked node reports that it is no longer a member" $?
halt 3

# --- rights, and the root key
check 1 'enr invite' 'enr join'
check 1 'enr invite --admin' 'enr join'
for removal in 'enr leave' 'enr revoke NODE --root-key FILE'; do
    check 1 'enr invite --guest' 'enr join'
    rm -rf "$scratch/home3/.enr"
    shell 3 "$(grep 'enr join' "$scratch/out")" 2>>"$scratch/journal3" &
    until_says 3 '"nexus":"'
    NODE=$(shell 3 'enr status' | head -n 1) FILE=$scratch/home1/.enr/root.key
    if [ "$removal" = 'enr leave' ]; then
        # A guest has no replica of the ledger, so it asks the nexus for its balance.
        run 3 "$removal" | grep -q 'has left'
        verdict "$removal" $?
        ends 3
    else
        check 1 'enr promote NODE --root-key FILE' 'is now an admin'
        check 1 "$removal" 'is revoked'
        halt 3
    fi
done
FILE=$scratch/record

# --- a trade between two nodes; it comes late because its fee and tax change the balances
shell 2 'enr ask gpu 1 12' >/dev/null
TRADE=$(shell 1 'enr bid gpu 1 12' | sed -n 's/.*run: enr confirm //p')
check 1 'enr confirm TRADE' 'the seller is paid'

# --- another region
TOKEN=$(shell 1 'enr invite' | sed -n 's/^ *enr join [^ ]* //p')
run 4 'enr join 10.0.0.1:7946 TOKEN --region 1 --new-region' 2>>"$scratch/journal4" &
until_says 4 '"is_leader":true' && shell 4 'enr status --json' | grep -q '"region":1,"nexus"'
verdict "a node founds a region" $?
halt 4
rm -r "$scratch/home4/.enr"

# --- a single node
check 4 'enr init --max-leaves 20 --min-leaves 3 --merge-delay 600' 'enr join'
grep -qx 'sizes 3 20 600' "$scratch/home4/.enr/network"
verdict "the limits are part of the network" $?
run 4 'ENR_RECORD=FILE enr node' 2>>"$scratch/journal4" &
until_says 4 '"is_leader":true'
check 4 'enr backup DIR' 'Backed up the node'
halt 4
check 4 'enr replay FILE' 'as it was'
printf x | dd of="$scratch/home4/.enr/ledger.wal" bs=1 seek=60 conv=notrunc 2>/dev/null
check 4 'enr restore DIR' 'Restored the ledger'

sort -u "$scratch/done" | comm -13 - "$scratch/commands" | while read -r missing; do
    echo "not ok the test runs '$missing'"
done
