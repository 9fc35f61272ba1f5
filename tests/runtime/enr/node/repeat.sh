# RUN
# LONG
# WAITS
# NEEDS: enr:node python3
# Payments with an idempotency key are retried until their result is known, while the leader and the
# payer are killed. Each payment must be applied exactly once.
set -u
TMPDIR=$scratch
export TMPDIR
port=$DOLC_TEST_PORT
enr up --nodes 3 --port $port --seconds 1 --idle --quiet --keep >"$scratch/out" 2>&1
root_dir=$(sed -n 's/^Data directories kept in //p' "$scratch/out")
PYTHONPATH=runtime/enr/node python3 -B - "$root_dir" $port <<'P'
import http.client, json, os, random, signal, subprocess, sys, threading, time
from unix_http import Connection
root_dir, port = sys.argv[1], int(sys.argv[2])
ROUNDS, PRICE = 8, 10


def start(i):
    home = f"{root_dir}/node{i + 1}"
    return subprocess.Popen(["enr", "node", "--config", f"{home}/enr.toml"], stderr=open(f"{home}/journal", "a"))


def ask(i, method, path, body=None, key=None):
    """Returns the response as JSON, or {} if there is none."""
    connection = Connection(f"{root_dir}/node{i + 1}")
    try:
        connection.request(method, path, body, {} if key is None else {"Idempotency-Key": key})
        return json.loads(connection.getresponse().read())
    except (OSError, http.client.HTTPException, ValueError):
        return {}
    finally:
        connection.close()


def until(found, seconds=40):
    end = time.monotonic() + seconds
    while time.monotonic() < end:
        value = found()
        if value is not None:
            return value
        time.sleep(0.1)
    print("not ok the network does what it should in time", [balances(i) for i in range(3)])
    sys.exit(1)


def leader():
    return next((i for i in range(3) if ask(i, "GET", "/v1/status").get("is_leader")), None)


def balances(i):
    owned = ask(i, "GET", "/v1/status").get("node", {}).get("balances", {})
    return [owned.get(name, {}).get("amount") for name in names]


nodes = [start(i) for i in range(3)]
try:
    names = [until(lambda i=i: ask(i, "GET", "/v1/status").get("id")) for i in range(3)]
    expected, spent, doubtful = [100000] * 3, [0] * 3, 0
    for number in range(1, ROUNDS + 1):
        chief = until(leader)
        payer = (chief + 1) % 3
        payee = 3 - chief - payer
        victim = chief if number % 2 else payer
        path, body = "/v1/payments", f"{names[payee]} {PRICE}\n"
        # The last victim is killed before the request, so that at least one payment is retried.
        killer = threading.Timer(random.random() / 50, nodes[victim].send_signal, [signal.SIGKILL])
        killer.start()
        if number == ROUNDS:
            killer.join()
        key = str(number)
        end = ask(payer, "POST", path, body, key).get("status")
        killer.join()
        nodes[victim].wait()
        nodes[victim] = start(victim)
        deadline = time.monotonic() + 60
        while end != "paid":
            if time.monotonic() > deadline:
                sys.exit(f"payment {key} is still {end}")
            doubtful += 1
            # A refusal is final for its key. A payee that was just restarted can still be suspect.
            if end == "refused":
                key = f"{number}.{doubtful}"
            time.sleep(0.2)
            end = ask(payer, "POST", path, body, key).get("status")
        # Retry once more, although the result is known.
        until(lambda: ask(payer, "POST", path, body, key).get("status") == "paid" or None)
        expected[payee] += PRICE
        spent[payer] += PRICE
    print("ok some payments had to be repeated" if doubtful else "not ok some payments had to be repeated")
    expected = [expected[i] - spent[i] - spent[i] * 2 // 100 for i in range(3)]  # the tax is 2 %
    until(lambda: all(balances(i) == expected for i in range(3)) or None)
    print("ok each payment is made once")

    # The payer rotates its key without its client knowing.
    change = ["enr", "rekey", "--config", f"{root_dir}/node{payer + 1}/enr.toml"]
    until(lambda: subprocess.run(change, stdout=subprocess.DEVNULL).returncode == 0 or None)
    until(lambda: ask(payer, "POST", path, body, key).get("status") == "paid" or None)
    same = balances(until(leader))[payee] == expected[payee]
    print("ok" if same else "not ok", "a payment is made once although its payer has a new key")
    refused = "status" not in ask(payer, "POST", path, body, "")
    print("ok" if refused else "not ok", "an empty key is rejected")
finally:
    for node in nodes:
        node.terminate()
    for node in nodes:
        node.wait()
P
