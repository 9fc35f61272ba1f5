# RUN
# LONG
# WAITS
# NEEDS: enr:node python3
# Runs two regions of three nodes each. Payments cross between the regions, and one region keeps
# working while the other is down. Then another node creates a third region.
set -u
TMPDIR=$scratch
export TMPDIR
port=$DOLC_TEST_PORT
enr up --nodes 6 --regions 2 --port $port --seconds 1 --idle --quiet --keep >"$scratch/out" 2>&1
root_dir=$(sed -n 's/^Data directories kept in //p' "$scratch/out")
PYTHONPATH=runtime/enr/node python3 -B - "$root_dir" $port <<'P'
import http.client, json, subprocess, sys, time
from unix_http import Connection
root_dir, port = sys.argv[1], int(sys.argv[2])
NODES, BALANCE, PRICE, TAX, PAYMENTS = 6, 100_000, 100, 2, 5
NORTH, SOUTH, EAST = range(3), range(3, 6), range(6, 7)


def start(i):
    home = f"{root_dir}/node{i + 1}"
    return subprocess.Popen(["enr", "node", "--config", f"{home}/enr.toml"], stderr=open(f"{home}/journal", "a"))


def ask(i, method, path):
    """Returns the response as JSON, or {} if there is none."""
    connection = Connection(f"{root_dir}/node{i + 1}")
    try:
        connection.request(method, path)
        return json.loads(connection.getresponse().read())
    except (OSError, http.client.HTTPException, ValueError):
        return {}
    finally:
        connection.close()


def ledger(region):
    """Returns the accounts of a region as its leader has them."""
    for i in region:
        status = ask(i, "GET", "/v1/status")
        if status.get("is_leader"):
            return status["node"]
    return None


def credits_of(i):
    """Returns what a node has in both regions, or None while credits are in transit."""
    copies = [ledger(NORTH), ledger(SOUTH)]
    if not all(copies) or any(copy["in_flight"] for copy in copies):
        return None
    return sum(copy["balances"].get(names[i], {}).get("amount", 0) for copy in copies)


def pay(payer, payee):
    return ask(payer, "POST", f"/v1/pay?to={names[payee]}&amount={PRICE}").get("status")


def expect(name, true, seconds=60):
    end = time.monotonic() + seconds
    while not (good := true()) and time.monotonic() < end:
        time.sleep(0.2)
    print("ok" if good else "not ok", name)
    if not good:
        print([credits_of(i) for i in range(NODES)])


nodes = [start(i) for i in range(NODES)]
try:
    expect("each region has a leader", lambda: ledger(NORTH) and ledger(SOUTH))
    names = [ask(i, "GET", "/v1/status")["id"] for i in range(NODES)]
    expect("each region has its own ledger",
           lambda: ledger(NORTH)["region"] == 0 and ledger(SOUTH)["region"] == 1)
    expect("the founder has paid the other region's nodes", lambda: credits_of(4) == BALANCE)
    before = credits_of(0)
    paid = sum(pay(0, 4) == "paid" for _ in range(PAYMENTS))
    expect("payments cross between the regions", lambda: paid == PAYMENTS)
    spent = PAYMENTS * PRICE
    expect("the payee has the credits", lambda: credits_of(4) == BALANCE + spent)
    expect("the payer has paid them and the tax", lambda: credits_of(0) == before - spent * (100 + TAX) // 100)

    for i in SOUTH:
        nodes[i].kill()
        nodes[i].wait()
    expect("a region works while the other is gone", lambda: pay(0, 1) == "paid")
    ends = [pay(0, 4)]
    while ends[-1] != "refused" and len(ends) < 60:
        time.sleep(0.5)
        ends.append(pay(0, 4))
    expect("nothing is bought from a region that is gone", lambda: ends[-1] == "refused")
    for i in SOUTH:
        nodes[i] = start(i)
    expect("it can be paid again when it is back", lambda: pay(0, 4) == "paid")
    least = spent + (ends.count("paid") + 1) * PRICE
    most = least + (len(ends) - ends.count("paid") - ends.count("refused")) * PRICE
    expect("payments that were under way have arrived", lambda: least <= (credits_of(4) or 0) - BALANCE <= most)
    # The founder gets its own share and three for each other node, and the pool gets one.
    supply = BALANCE * (1 + 3 * (NODES - 1) + 1)
    expect("no credit was lost or made", lambda: credits_of(4) and sum(
        copy["credits"]["amount"] for copy in (ledger(NORTH), ledger(SOUTH))) == supply)

    invitation = subprocess.run(["enr", "invite", "--config", f"{root_dir}/node1/enr.toml"], capture_output=True, text=True)
    command = next(line.split() for line in invitation.stdout.splitlines() if "enr join" in line)
    subprocess.run(command + ["--data-dir", f"{root_dir}/node7", "--address", f"127.0.0.1:{port + 12}", "--http",
                              f"127.0.0.1:{port + 13}", "--region", "2", "--new-region", "--no-start"],
                   check=True, stdout=subprocess.DEVNULL)
    again = subprocess.run(["enr", "invite", "--config", f"{root_dir}/node1/enr.toml"], capture_output=True, text=True)
    again = next(line.split() for line in again.stdout.splitlines() if "enr join" in line)
    second = subprocess.run(again + ["--data-dir", f"{root_dir}/node8", "--region", "2", "--new-region", "--no-start"],
                            capture_output=True, text=True)
    expect("nobody founds the same region", lambda: second.returncode and "has founded this region" in second.stderr)
    nodes.append(start(6))
    expect("a new region has a leader", lambda: ledger(EAST) and ledger(EAST)["region"] == 2)
    expect("it begins without credits", lambda: ledger(EAST)["credits"]["amount"] == 0)
    names.append(ask(6, "GET", "/v1/status")["id"])
    expect("its node can be paid by others", lambda: pay(0, 6) == "paid")
    expect("it has the credits", lambda: ledger(EAST)["balances"].get(names[6], {}).get("amount", 0) >= PRICE)
    expect("it can pay others", lambda: ask(6, "POST", f"/v1/pay?to={names[1]}&amount=10").get("status") == "paid")
    expect("it can pay a region from which it has received nothing", lambda: ask(
        6, "POST", f"/v1/pay?to={names[4]}&amount=10").get("status") == "paid")
    expect("nobody there can send more than has come", lambda: ask(
        6, "POST", f"/v1/pay?to={names[4]}&amount={PRICE}").get("status") == "refused")
finally:
    for node in nodes:
        node.terminate()
    for node in nodes:
        node.wait()
P
