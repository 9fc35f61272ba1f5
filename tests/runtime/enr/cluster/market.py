# RUN
# CHECKS: 11
# SIMULATED
# NEEDS: enr:node
"""Node 2 bids, and node 3 sells what it may not have. The price stays in escrow until delivery."""
from lab import scenario, until


def owns(node, credits):
    return founder.balances()[node.id] == credits


def escrow():
    return founder.state()["holdings"]["reserved"]["amount"]


def sell():
    """Returns the number of a new trade for 500 credits."""
    return lab.require("a trade is made", buyer.enr("bid", "gpu", 5, 100).succeeds() and seller.enr(
        "ask", "gpu", 5, 1).find(r"until the buyer confirms trade (\d+)\."))


def leaves_or_pays():
    """Follows the advice of enr admin leave."""
    result = seller.enr("leave")
    if amount := result.find(r"run 'enr credits pay NODE (\d+)'"):
        seller.pays(founder, amount)
    return result.succeeds()


with scenario(on_machines=True) as lab:
    founder, buyer, seller = lab.network(3)
    trade = sell()
    lab.verify("the seller is not paid at the match",
               until(lambda: escrow() == 500) and owns(seller, 1000))
    lab.verify("the buyer learns the number of the trade",
               until(lambda: f"trade {trade}" in buyer.log()))
    lab.verify("the market lists the trade", buyer.enr("market").succeeds(
        f"buys 5 units of Gpu from .* for 500 credits, trade {trade}$"))
    lab.verify("the id of an open trade is a string",
               buyer.json("market")["open_trades"][0]["id"] == trade)
    lab.verify("the balance shows what is not in escrow",
               buyer.enr("balance", buyer.id).succeeds(r"\(500 available\)$"))
    lab.verify("the seller cannot confirm",
               seller.enr("confirm", trade).exits(1, "^Refused.*only the buyer"))
    lab.verify("the seller can refund the buyer",
               seller.enr("refund", trade).succeeds() and until(lambda: escrow() == 0))

    trade = sell()
    lab.verify("a dispute costs a bond",
               seller.enr("dispute", trade).succeeds() and until(lambda: owns(seller, 500))
               and buyer.enr("market").succeeds(f"trade {trade}, disputed"))
    # The seller pays a fee of 3 and a tax of 9.
    lab.verify("a confirmation pays the seller and returns the bond",
               buyer.enr("confirm", trade).succeeds() and until(lambda: owns(seller, 1488))
               and owns(buyer, 500))
    lab.verify("the seller is notified",
               until(lambda: f"confirmed the delivery of trade {trade}" in seller.log()))
    lab.verify("the seller pays its credits away and leaves without --force", until(leaves_or_pays))
