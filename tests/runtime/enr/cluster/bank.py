# RUN
# CHECKS: 5
# SIMULATED
# LONG
# NEEDS: enr:node
"""The bank test with whole nodes: five nodes in two regions pay each other while nodes are
killed, paused and partitioned.

Each node's client pays with idempotency keys, and repeats old payments at random. Every unknown
outcome is then looked up, and each balance must match exactly."""
import concurrent.futures
import dataclasses
import random
import threading

from cluster.common import found_without_deposits, new_region, pause, resume
from lab import TIMEOUT_S, Node, leader, scenario, until
from lab.payments import ask, batch_status

FUNDS, TAX_DIVISOR = 10000, 50
payments, has_ended = [], threading.Event()


@dataclasses.dataclass
class Payment:
    payer: Node
    key: str
    amounts: dict  # by payee's id; a single payee makes it a purchase
    prices: set = dataclasses.field(default_factory=set)  # of all final responses; 0 if refused
    was_unknown: bool = False

    def attempt(self, looks_up=False):
        """Sends the payment or looks it up. Returns whether its outcome is known."""
        lines = list(self.amounts.items())
        if looks_up:
            request = "GET", f"/v1/payments/{self.key}"
        elif len(lines) == 1:
            request = "POST", "/v1/pay?to=%s&amount=%d" % lines[0], None, self.key
        else:
            request = "POST", "/v1/payments", "".join("%s %d\n" % line for line in lines), self.key
        response = ask(self.payer, *request, seconds=2)
        if response.get("status") in ("paid", "refused"):
            self.prices.add(response["price"])
        self.was_unknown |= not self.prices
        return bool(self.prices)


def run_client(node):
    own, others = [], [other.id for other in nodes if other is not node]
    while not has_ended.wait(0.2):
        payees = random.sample(others, random.randint(1, 3))
        amounts = {payee: random.choice([*range(1, 20), 10**12]) for payee in payees}
        issued = random.random() < 0.5 and ask(node, "POST", "/v1/keys", seconds=2).get("key")
        own.append(Payment(node, issued or f"key-{len(own)}", amounts))
        own[-1].attempt()
        random.choice(own[-10:]).attempt(looks_up=random.random() < 0.3)
        payments.append(own[-1])
    for payment in own:
        until(lambda: payment.prices or payment.attempt(looks_up=True), 2 * TIMEOUT_S)


def await_attempts():
    """Waits until the clients have made more attempts, so that each fault overlaps with some."""
    wanted = len(payments) + 30
    lab.require("the clients make progress", until(lambda: len(payments) >= wanted))


def inject(fault, repair, victim=None):
    await_attempts()
    victim = victim or leader(nodes[:3])
    fault(victim)
    await_attempts()
    repair(victim)
    lab.require("the node runs again", victim.runs())


def balances():
    """Returns each node's credits in all regions."""
    regions = [ask(founder, "GET", f"/v1/balances?region={n}")["balances"] for n in (0, 1)]
    return {node: sum(one.get(node.id, {}).get("total", 0) for one in regions) for node in nodes}


def funded():
    found = balances()
    return all(found[node] == FUNDS for node in nodes[1:]) and found


with scenario(on_machines=True) as lab:
    founder = found_without_deposits(lab)
    nodes = [founder, lab.member(founder), lab.member(founder), new_region(lab, founder, 1),
             lab.member(founder, options=["--region", 1])]
    lab.require("the voters are complete",
                until(lambda: founder.has_voters(3) and nodes[3].has_voters(1)))
    # A batch has no surcharge, so its tax is an integer and the founder carries no fraction.
    for node in nodes[1:]:
        lab.require("a node is paid", until(lambda: founder.sees(node)) and until(
            lambda: batch_status(founder, f"{node.id} {FUNDS}", f"funds-{node.id[:8]}") == "paid"))
    expected = lab.require("the funds arrive", until(funded, 2 * TIMEOUT_S))

    with concurrent.futures.ThreadPoolExecutor(len(nodes)) as pool:
        clients = [pool.submit(run_client, node) for node in nodes]
        try:
            inject(Node.kill, Node.start)
            inject(pause, resume)
            inject(lambda node: node.machine.isolate(), lambda node: node.machine.reconnect())
            inject(Node.kill, Node.start, nodes[3])
        finally:
            has_ended.set()
    lab.verify("the clients complete their checks", all(one.result() is None for one in clients))

    wrong = [payment for payment in payments if len(payment.prices) != 1]
    print("# payments without exactly one outcome:", wrong)
    lab.verify("every payment has exactly one final outcome", not wrong)
    paid = [payment for payment in payments if any(payment.prices)]
    lab.verify("some outcomes were unknown", any(payment.was_unknown for payment in payments))
    lab.verify("some payments were made, and some refused", 0 < len(paid) < len(payments))
    for node in nodes:
        spent = sum(max(payment.prices) for payment in paid if payment.payer is node)
        earned = sum(payment.amounts.get(node.id, 0) for payment in paid)
        expected[node] += earned - spent - spent // TAX_DIVISOR
    print("# expected balances:", list(expected.values()))
    lab.verify("every credit is accounted for",
               until(lambda: balances() == expected, 2 * TIMEOUT_S))
