# RUN
# CHECKS: 6
# SIMULATED
# LONG
# NEEDS: enr:node
"""Three regions pay each other in a circle. Only the first region has initial credits."""
from cluster.common import new_region
from lab import scenario, until


def transfers(payer, payee, amount):
    return (until(lambda: payer.pays(payee, amount))
            and until(lambda: payee.balances()[payee.id] >= amount))


def is_settled():
    return all(node.state()["in_flight"] == [] for node in nodes)


with scenario(on_machines=True) as lab:
    first = lab.found()
    supply = lab.require("the founder has a ledger",
                         until(lambda: first.state()["credits"]["amount"]))
    nodes = _, second, third = first, new_region(lab, first, 2), new_region(lab, first, 3)
    # Each payment is about half of the founder's credits, so five laps exceed any limit between two
    # regions. The amounts fall to leave room for the tax.
    amount = first.balances()[first.id] // 2
    for lap in range(1, 6):
        lab.verify(f"lap {lap}", transfers(first, second, amount)
                   and transfers(second, third, amount * 97 // 100)
                   and until(lambda: third.pays(first, amount * 94 // 100)) and until(is_settled))
    # Nodes also deposit credits in other regions by themselves. Both regions count such a transfer
    # until it is acknowledged.
    lab.verify("no credit is lost or created", until(
        lambda: is_settled() and sum(n.state()["credits"]["amount"] for n in nodes) == supply))
