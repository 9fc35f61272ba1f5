# RUN
# CHECKS: 9
# SIMULATED
# LONG
# NEEDS: enr:node
"""A node without a replica pays, boots again with its clock in 1970, and pays again."""
import time

from lab import scenario, until
from lab.payments import batch_status


def is_paid(amount, key):
    return until(lambda: batch_status(leaf, f"{payee.id} {amount}", key) == "paid")


with scenario(on_machines=True) as lab:
    payee, _, _, leaf = lab.network(4)
    lab.require("node 4 has no replica of the ledger", not leaf.is_voter())
    lab.require("node 4 pays", all(is_paid(1, key) for key in range(1, 6)))
    leaf.kill()
    leaf.machine.set_clock_error(60 - time.time())
    lab.require("node 4 restarts", leaf.start())
    leaf.machine.set_clock_error(0)
    before = lab.require("node 4 reaches the leader", until(lambda: leaf.credits(payee)))
    for amount in 1, 2, 4, 8, 16, 32, 64, 128:
        response = leaf.post("/v1/payments", f"{payee.id} {amount}")
        lab.verify(f"{amount} credits are paid",
                   response.get("status") == "paid" or is_paid(amount, response["key"]))
    lab.verify("the payee has received every payment", leaf.credits(payee) == before + 255)
