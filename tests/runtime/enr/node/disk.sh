# RUN
# LONG
# WAITS
# NEEDS: enr:node python3 sqlite3
# The write-ahead log and the SQL export stay bounded, however many payments a node writes.
set -u
TMPDIR=$scratch
export TMPDIR
port=$DOLC_TEST_PORT
enr up --nodes 2 --port $port --balance 1000000000 --seconds 1 --idle --quiet --keep >"$scratch/out" 2>&1
root_dir=$(sed -n 's/^Data directories kept in //p' "$scratch/out")
nodes=
for i in 1 2; do
    sed -i 's/^history_mb = .*/history_mb = 10/' "$root_dir/node$i/enr.toml"
    enr node --config "$root_dir/node$i/enr.toml" 2>"$scratch/journal$i" &
    nodes="$nodes $!"
done
PYTHONPATH=runtime/enr/node python3 -B - "$root_dir" $port <<'P'
import http.client, json, os, sys, time
from unix_http import Connection
root_dir, port = sys.argv[1], int(sys.argv[2])
BATCHES, PAYMENTS = 1500, 1000
connection = Connection(f"{root_dir}/node1")


def ask(method, path, body=None):
    """Repeats a request until it succeeds. A node refuses payments until the first election."""
    for _ in range(200):
        try:
            connection.request(method, path, body)
            answer = json.loads(connection.getresponse().read())
            if answer.get("status") == "paid" if body else "node" in answer:
                return answer
        except (OSError, http.client.HTTPException, ValueError):
            connection.close()
        time.sleep(0.1)
    sys.exit("not ok the node answers")


def size(name):
    return os.stat(f"{root_dir}/node1/{name}").st_size


def expect(name, good):
    print("ok" if good else "not ok", name)


names = []
while len(names) < 2:
    names = list(ask("GET", "/v1/status")["node"]["balances"])
    time.sleep(0.2)
payee = next(name for name in names if name != ask("GET", "/v1/status")["id"])
body = f"{payee} 1\n" * PAYMENTS
written = largest = 0
for i in range(BATCHES):
    ask("POST", "/v1/payments", body)
    written += len(body)
    largest = max(largest, size("ledger.wal"))
expect("the log stays small", largest < written * 2 // 3)
time.sleep(2)  # the SQL export lags by up to 1 s
expect("the file for queries stays small", size("ledger.sqlite") <= 10_000_000)
P
orders=$(sqlite3 "$root_dir/node1/ledger.sqlite" 'SELECT count(*) FROM requests')
if [ "$orders" -gt 50 ]; then echo "ok it has the latest orders"; else echo "not ok it has $orders orders"; fi
kill $nodes
wait
