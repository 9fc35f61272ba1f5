"""Pays continuously, runs a command that breaks the network in the middle, and checks the balance.

usage: pay_through_failure.py DATA_DIR PAYEE COMMAND...

Prints the number of payments and the longest pause in ms. Fails unless each payment was applied
exactly once.
"""
import itertools
import json
import pathlib
import subprocess
import sys
import time

sys.path.insert(0, str(pathlib.Path(__file__).parent.parent / "node"))
from unix_http import Connection

REQUESTS_PER_PHASE = 40
# A request of 30 payments does not fit in a datagram, and one of 15 does.
BATCH_SIZES = [1, 1, 15, 1, 1, 30, 1, 1]
TIMEOUT_S = 40

data_dir, payee, *command = sys.argv[1:]
connection = Connection(data_dir)
deadline = time.monotonic() + TIMEOUT_S
keys = itertools.count(1)
completions = []


def request(method, path, body=None, headers=None):
    if time.monotonic() > deadline:
        sys.exit(f"timed out after {len(completions)} requests")
    connection.request(method, path, body, headers or {})
    return json.load(connection.getresponse())


def pay(count):
    """Retries until the batch is paid. A refusal is final for its key, so it needs a new one."""
    key = next(keys)
    while True:
        headers = {"Idempotency-Key": str(key)}
        status = request("POST", "/v1/payments", f"{payee} 1\n" * count, headers).get("status")
        if status == "paid":
            break
        if status == "refused":
            key = next(keys)
        time.sleep(0.01)
    completions.append(time.monotonic())
    return count


def pay_phase():
    return sum(map(pay, itertools.islice(itertools.cycle(BATCH_SIZES), REQUESTS_PER_PHASE)))


def balance():
    """Returns the payee's balance once this node's replica has stopped changing."""
    previous = None
    while (current := request("GET", "/v1/status")["node"]["balances"][payee]["amount"]) != previous:
        previous = current
        time.sleep(0.5)
    return current


before = balance()
paid = pay_phase()
failure = subprocess.Popen(command)
while failure.poll() is None:
    paid += pay(1)
paid += pay_phase()
while (gained := balance() - before) < paid and time.monotonic() < deadline - 2:
    pass
print(paid, round(1000 * max(b - a for a, b in zip(completions, completions[1:]))))
if failure.returncode or gained != paid:
    sys.exit(f"paid {paid} credits, and the payee gained {gained}")
