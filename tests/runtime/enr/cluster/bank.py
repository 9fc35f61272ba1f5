"""The clients of bank.sh. Arguments: the scratch directory and the number of nodes.

Each node's client pays with idempotency keys, and repeats old payments at random, until the file
`stop` exists. Every unknown outcome is then looked up, and each balance must match exactly."""
import concurrent.futures
import dataclasses
import http.client
import json
import pathlib
import random
import sys
import time

from unix_http import Connection

scratch, nodes = pathlib.Path(sys.argv[1]), range(1, int(sys.argv[2]) + 1)
ids = {node: (scratch / f"id{node}").read_text().strip() for node in nodes}
FUNDS, TAX_DIVISOR = 10000, 50


@dataclasses.dataclass
class Payment:
    payer: int
    key: str
    amounts: dict  # by payee; a single payee makes it a purchase
    prices: set = dataclasses.field(default_factory=set)  # of all final responses; 0 if refused
    was_unknown: bool = False


def request(node, method, path, body=None, key=None):
    """Returns the response as JSON, or {} if there is none."""
    connection = Connection(f"{scratch}/home{node}/.enr", 2)
    try:
        connection.request(method, path, body, {"Idempotency-Key": key} if key else {})
        return json.loads(connection.getresponse().read())
    except (OSError, http.client.HTTPException, ValueError):
        return {}
    finally:
        connection.close()


def attempt(payment, looks_up=False):
    """Sends a payment or looks it up. Returns whether its outcome is known."""
    lines = [(ids[payee], amount) for payee, amount in payment.amounts.items()]
    if looks_up:
        response = request(payment.payer, "GET", f"/v1/payments/{payment.key}")
    elif len(lines) == 1:
        path = "/v1/pay?to=%s&amount=%d" % lines[0]
        response = request(payment.payer, "POST", path, key=payment.key)
    else:
        body = "".join("%s %d\n" % line for line in lines)
        response = request(payment.payer, "POST", "/v1/payments", body, payment.key)
    if response.get("status") in ("paid", "refused"):
        payment.prices.add(response["price"])
    payment.was_unknown |= not payment.prices
    return bool(payment.prices)


def until(condition, seconds=120):
    end = time.monotonic() + seconds
    while not (result := condition()) and time.monotonic() < end:
        time.sleep(0.2)
    return result


def run_client(node):
    payments, others = [], [other for other in nodes if other != node]
    while not (scratch / "stop").exists():
        payees = random.sample(others, random.randint(1, 3))
        amounts = {payee: random.choice([*range(1, 20), 10**12]) for payee in payees}
        issued = random.random() < 0.5 and request(node, "POST", "/v1/keys").get("key")
        payments.append(Payment(node, issued or f"key-{len(payments)}", amounts))
        attempt(payments[-1])
        attempt(random.choice(payments[-10:]), looks_up=random.random() < 0.3)
        with open(scratch / "attempts", "a") as attempts:
            attempts.write("\n")
        time.sleep(0.2)
    for payment in payments:
        until(lambda: payment.prices or attempt(payment, looks_up=True))
    return payments


def balances():
    """Returns each node's credits in all regions, or None if a region cannot be read."""
    regions = [request(1, "GET", f"/v1/balances?region={n}").get("balances") for n in (0, 1)]
    if None in regions:
        return None
    return {node: sum(one.get(ids[node], {}).get("total", 0) for one in regions) for node in nodes}


def check(name, good, detail=""):
    print("ok" if good else "not ok", name)
    if not good:
        print("#", detail)


def funded():
    found = balances()
    return found and all(found[node] == FUNDS for node in nodes[1:]) and found


def main():
    expected = until(funded)
    with concurrent.futures.ThreadPoolExecutor(len(nodes)) as pool:
        payments = [payment for made in pool.map(run_client, nodes) for payment in made]
    wrong = [payment for payment in payments if len(payment.prices) != 1]
    check("every payment has exactly one final outcome", not wrong, wrong)
    paid = [payment for payment in payments if any(payment.prices)]
    check("some outcomes were unknown", any(payment.was_unknown for payment in payments))
    check("some payments were made, and some refused", 0 < len(paid) < len(payments))
    for node in nodes:
        spent = sum(max(payment.prices) for payment in paid if payment.payer == node)
        earned = sum(payment.amounts.get(node, 0) for payment in paid)
        expected[node] += earned - spent - spent // TAX_DIVISOR
    check("every credit is accounted for", until(lambda: balances() == expected),
          (balances(), expected))


main()
