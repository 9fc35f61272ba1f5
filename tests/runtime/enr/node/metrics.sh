# RUN
# LONG
# WAITS
# NEEDS: enr:node prometheus promtool python3
# Checks the alert rules with promtool, then lets Prometheus scrape three nodes and checks that every
# query of the dashboard returns a result.
set -u
TMPDIR=$scratch
export TMPDIR
port=$DOLC_TEST_PORT
pids=
trap 'for pid in $pids; do kill "$pid" 2>/dev/null; done; wait' EXIT
verdict() { # name, exit status
    if [ "$2" = 0 ]; then echo "ok $1"; else echo "not ok $1"; cat "$scratch/out"; fi
}
cp ../docs/operations/alerts.yml "$scratch/alerts.yml"
cp runtime/enr/node/alerts.yml "$scratch/tests.yml"
promtool check rules "$scratch/alerts.yml" >"$scratch/out" 2>&1
verdict "the alerts are valid" $?
promtool test rules "$scratch/tests.yml" >"$scratch/out" 2>&1
verdict "the alerts fire when they should" $?

enr up --nodes 3 --port $port --seconds 120 --quiet >"$scratch/out" 2>&1 &
pids=$!
cat >"$scratch/prometheus.yml" <<END
global: {scrape_interval: 1s, evaluation_interval: 1s}
rule_files: [alerts.yml]
scrape_configs:
  - job_name: enr
    static_configs:
      - targets: ["127.0.0.1:$((port + 1))", "127.0.0.1:$((port + 3))", "127.0.0.1:$((port + 5))"]
END
prometheus --config.file="$scratch/prometheus.yml" --storage.tsdb.path="$scratch/data" \
    --web.listen-address=127.0.0.1:$((port + 9)) >"$scratch/prometheus.log" 2>&1 &
pids="$pids $!"
python3 - $((port + 9)) ../docs/operations/dashboard.json <<'P'
import json, sys, time, urllib.parse, urllib.request
port, path = sys.argv[1:]
panels = json.load(open(path))["panels"]
queries = [(panel["title"], target["expr"]) for panel in panels for target in panel["targets"]]
found, why = set(), {}
for _ in range(60):
    for title, query in queries:
        if query in found:
            continue
        try:
            url = f"http://127.0.0.1:{port}/api/v1/query?" + urllib.parse.urlencode({"query": query})
            result = json.load(urllib.request.urlopen(url, timeout=5))["data"]["result"]
        except OSError as error:
            why[query] = error.read().decode() if hasattr(error, "read") else str(error)
            continue
        if result and all(float(one["value"][1]) >= 0 for one in result):
            found.add(query)
    if len(found) == len(queries):
        break
    time.sleep(0.5)
for title, query in queries:
    print("ok" if query in found else "not ok", title + ":", query)
    if query not in found:
        print(why.get(query, "it has no result"))
P
