# RUN
# WAITS
# NEEDS: enr:node python3
# A node stops even if a service ignores SIGTERM, and its recording replays with the scheduler.
set -u
verdict() { # name, exit code
    if [ "$2" = 0 ]; then echo "ok $1"; else echo "not ok $1"; fi
}
eventually() { # command...: retries for up to a minute
    for _ in $(seq 600); do
        "$@" && return 0
        sleep 0.1
    done
    return 1
}
export HOME="$scratch"
enr init >/dev/null || exit 1
config=$HOME/.enr/enr.toml
sed -i "s/\"[^\"]*:7946/\"127.0.0.1:$DOLC_TEST_PORT/; s/:7947/:$((DOLC_TEST_PORT + 1))/" "$config"
cat >>"$config" <<END

[[services]]
name = "stubborn\\u001b[2J"
command = ["sh", "-c", "trap '' TERM; echo \$\$ >$scratch/pid; exec sleep 600"]
port = 5353
isolate = false # writes to the scratch directory
END
ENR_RECORD=$scratch/recording enr node 2>"$scratch/log" &
node=$!
trap 'kill -9 $node $(cat "$scratch/pid" 2>/dev/null) 2>/dev/null' EXIT
eventually test -s "$scratch/pid"
verdict "the service starts" $?
PYTHONPATH=runtime/enr/node python3 -B - "$HOME/.enr" <<'END'
import json, sys
from unix_http import Connection
connection = Connection(sys.argv[1])
connection.request("GET", "/v1/services")
[service] = json.load(connection.getresponse())["services"]
assert service["name"] == "stubborn\x1b[2J" and service["runs_here"] and len(service["addresses"]) == 1
END
verdict "the API lists the replica" $?
enr status >"$scratch/status"
grep -qF 'stubborn\u{1b}[2J' "$scratch/status" && ! grep -q "$(printf '\033')" "$scratch/status"
verdict "enr status escapes control characters" $?
kill $node
eventually grep -q service.killed "$scratch/log" && wait $node && ! kill -0 "$(cat "$scratch/pid")" 2>/dev/null
verdict "the node kills the service and exits" $?
enr replay "$scratch/recording" >"$scratch/replay"
verdict "the recording replays to the same state" $?
