# RUN
# WAITS
# Tests clock skew with libfaketime. A node whose clock is a year ahead must not lead, because the
# leader's clock timestamps the ledger. A clock jump while a node runs has no effect.
set -u
enr up --help >/dev/null 2>&1 || { echo "enr node is not in this build"; exit 77; }
library=$(ls /usr/lib/*/faketime/libfaketime.so.1 2>/dev/null | head -n 1)
[ -n "$library" ] || { echo "no libfaketime"; exit 77; }
[ -z "${DOLC_TEST_SANITIZED:-}" ] || { echo "libfaketime does not work with sanitizers"; exit 77; }
TMPDIR=$scratch
export TMPDIR
port=$DOLC_TEST_PORT
pids=
trap 'for pid in $pids; do kill "$pid" 2>/dev/null; done; wait' EXIT
verdict() { # NAME STATUS
    if [ "$2" = 0 ]; then echo "ok $1"; else echo "not ok $1"; tail -n 5 "$root_dir"/node*/journal; fi
}
until_says() { # NODE PATTERN: waits up to 40 s for the node's status to match
    for _ in $(seq 200); do
        enr status --json --config "$root_dir/node$1/enr.toml" 2>/dev/null | grep -q "$2" && return 0
        sleep 0.2
    done
    return 1
}
pays() { # PAYER PAYEE: retries for up to 20 s
    payee=$(enr status --config "$root_dir/node$2/enr.toml" | head -n 1)
    for _ in $(seq 100); do
        enr pay "$payee" 5 --config "$root_dir/node$1/enr.toml" >/dev/null 2>&1 && return 0
        sleep 0.2
    done
    return 1
}

enr up --nodes 4 --port $port --seconds 1 --idle --quiet --keep >"$scratch/out" 2>&1
root_dir=$(sed -n 's/^Data directories kept in //p' "$scratch/out")
echo +0 >"$scratch/offset"
for i in 1 2 3; do
    LD_PRELOAD=$library FAKETIME_TIMESTAMP_FILE=$scratch/offset FAKETIME_NO_CACHE=1 \
        FAKETIME_DONT_FAKE_MONOTONIC=1 enr node --config "$root_dir/node$i/enr.toml" \
        2>>"$root_dir/node$i/journal" &
    pids="$pids $!"
done
for i in 1 2 3; do until_says $i '"nexus":"'; done
LD_PRELOAD=$library FAKETIME=+365d FAKETIME_DONT_FAKE_MONOTONIC=1 \
    enr node --config "$root_dir/node4/enr.toml" 2>>"$root_dir/node4/journal" &
pids="$pids $!"
until_says 4 '"draining":true'
verdict "a node with a wrong clock drains itself" $?
grep -q ' clock.skewed: ' "$root_dir/node4/journal"
verdict "it logs the reason" $?
enr status --config "$root_dir/node4/enr.toml" >"$scratch/out"
grep -q "WARNING: This node's clock" "$scratch/out" && ! grep -q 'enr drain' "$scratch/out"
verdict "enr status names the clock as the cause" $?
enr doctor --config "$root_dir/node4/enr.toml" | grep -q "This node's clock" &&
    until_says 1 peer_clock_skewed
verdict "enr doctor and the other nodes report the clock" $?
enr drain off --config "$root_dir/node4/enr.toml"
sleep 1
until_says 4 '"draining":true'
verdict "'enr drain off' has no effect while the clock is wrong" $?
pays 1 2 && pays 4 1
verdict "payments go on" $?
! grep -q ' clock\.' "$root_dir"/node[123]/journal
verdict "the others trust their clocks" $?

for offset in +3600 -86400; do
    echo "$offset" >"$scratch/offset"
    pays 2 3 && pays 3 1
    verdict "payments go on after the clocks have jumped by $offset s" $?
done
sleep 2 # the SQL export lags by up to 1 s
python3 - "$root_dir"/node[123]/ledger.sqlite <<'P'
import sqlite3, sys, time
times = [at for path in sys.argv[1:] for at, in sqlite3.connect(path).execute("SELECT at FROM requests")]
sys.exit(not times or max(times) > (time.time() + 60) * 1000)
P
verdict "the ledger's timestamps are correct" $?
