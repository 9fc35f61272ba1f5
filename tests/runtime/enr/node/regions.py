# RUN
# CHECKS: 19
# LONG
# SIMULATED
# NEEDS: enr:node
"""Runs two regions of three nodes each. Payments cross between the regions, and one region keeps
working while the other is down. Then another node creates a third region."""
from lab import scenario, until
from lab.payments import ask

BALANCE, PRICE, TAX_PERCENT, PAYMENTS = 100_000, 100, 2, 5


def ledger(region):
    """Returns the accounts of a region as its leader has them."""
    statuses = (ask(node, "GET", "/v1/status") for node in region)
    return next((status["node"] for status in statuses if status.get("is_leader")), None)


def credits_of(node):
    """Returns what a node has in both regions, or None while credits are in transit."""
    copies = [ledger(north), ledger(south)]
    if not all(copies) or any(copy["in_flight"] for copy in copies):
        return None
    return sum(copy["balances"].get(node.id, {}).get("amount", 0) for copy in copies)


def pay(payer, payee, amount=PRICE):
    return ask(payer, "POST", f"/v1/pay?to={payee.id}&amount={amount}").get("status")


def await_check(name, condition):
    lab.verify(name, until(condition))


with scenario() as lab:
    nodes = lab.up(6, "--regions", 2, "--seconds", 1, "--idle")
    north, south = nodes[:3], nodes[3:]
    founder, neighbor, remote = north[0], north[1], south[1]
    lab.require("the nodes start", all(node.start() for node in nodes))
    await_check("each region has a leader", lambda: ledger(north) and ledger(south))
    await_check("each region has its own ledger",
                lambda: ledger(north)["region"] == 0 and ledger(south)["region"] == 1)
    await_check("the founder has paid the other region's nodes",
                lambda: credits_of(remote) == BALANCE)
    before, spent = until(lambda: credits_of(founder)), PAYMENTS * PRICE
    lab.require("the founder sees the payee", until(lambda: founder.accepts(remote)))
    lab.verify("payments cross between the regions",
               all(pay(founder, remote) == "paid" for _ in range(PAYMENTS)))
    await_check("the payee has the credits", lambda: credits_of(remote) == BALANCE + spent)
    await_check("the payer has paid them and the tax",
                lambda: credits_of(founder) == before - spent * (100 + TAX_PERCENT) // 100)

    for node in south:
        node.kill()
    await_check("a region works while the other is gone", lambda: pay(founder, neighbor) == "paid")
    ends = []
    await_check("nothing is bought from a region that is gone",
                lambda: ends.append(pay(founder, remote)) or ends[-1] == "refused")
    lab.require("the region restarts", all(node.start() for node in south))
    await_check("it can be paid again when it is back",
                lambda: ends.append(pay(founder, remote)) or ends[-1] == "paid")
    least = spent + ends.count("paid") * PRICE
    most = spent + (len(ends) - ends.count("refused")) * PRICE
    await_check("payments that were under way have arrived",
                lambda: least <= credits_of(remote) - BALANCE <= most)
    # The founder gets its own share and three for each other node, and the pool gets one.
    supply = BALANCE * (1 + 3 * (len(nodes) - 1) + 1)
    await_check("no credit was lost or made", lambda: credits_of(remote) and supply == sum(
        ledger(region)["credits"]["amount"] for region in (north, south)))

    new_region = {"options": ["--region", 2, "--new-region"], "start": False}
    east = lab.join(founder, **new_region)
    lab.verify("nobody founds the same region", east.joined.succeeds()
               and lab.join(founder, **new_region).joined.fails("has founded this region"))
    east.start()
    await_check("a new region has a leader", lambda: ledger([east])["region"] == 2)
    await_check("it begins without credits", lambda: ledger([east])["credits"]["amount"] == 0)
    await_check("its node can be paid by others", lambda: pay(founder, east) == "paid")
    await_check("it has the credits", lambda: east.balances()[east.id] >= PRICE)
    await_check("it can pay others", lambda: pay(east, neighbor, 10) == "paid")
    await_check("it can pay a region from which it has received nothing",
                lambda: pay(east, remote, 10) == "paid")
    await_check("nobody there can send more than has come", lambda: pay(east, remote) == "refused")
