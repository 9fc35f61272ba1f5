# RUN
# CHECKS: 4
# LONG
# SIMULATED
# NEEDS: enr:node
"""Payments with an idempotency key are retried until their result is known, while the leader and
the payer are killed. Each payment must be applied exactly once."""
import random
import threading

from lab import leader, scenario, until
from lab.payments import Payment, ask

ROUNDS, PRICE, BALANCE, TAX_PERCENT = 8, 10, 100000, 2

with scenario() as lab:
    nodes = lab.up(3, "--seconds", 1, "--idle")
    lab.require("the nodes start", all(node.start() for node in nodes))
    earned, spent, repeats = dict.fromkeys(nodes, 0), dict.fromkeys(nodes, 0), 0
    for number in range(1, ROUNDS + 1):
        chief = leader(nodes)
        payer, payee = (nodes[(nodes.index(chief) + step) % 3] for step in (1, 2))
        victim = chief if number % 2 else payer
        payment = Payment(payer, payee, PRICE)
        killer = threading.Timer(random.random() / 50, victim.kill)
        killer.start()
        # The last victim is killed before the request, so that at least one payment is retried.
        if number == ROUNDS:
            killer.join()
        is_paid = payment.attempt()
        killer.join()
        victim.start(wait=False)
        repeats += not is_paid
        lab.require(f"payment {number} is made", is_paid or until(payment.attempt))
        lab.require("it is repeated although its result is known", until(payment.repeat))
        victim.await_start()
        earned[payee] += PRICE
        spent[payer] += PRICE
    lab.verify("some payments had to be repeated", repeats)
    expected = {node.id: BALANCE + earned[node] - spent[node] * (100 + TAX_PERCENT) // 100
                for node in nodes}
    lab.verify("each payment is made once",
               until(lambda: all(expected.items() <= node.balances().items() for node in nodes)))

    # The payer rotates its key without its client knowing.
    lab.verify("a payment is made once although its payer has a new key",
               until(lambda: payer.enr("rekey").succeeds()) and until(payment.repeat)
               and leader(nodes).balances()[payee.id] == expected[payee.id])
    response = ask(payer, "POST", "/v1/payments", payment.body, key="")
    lab.verify("an empty key is rejected", "error" in response and "status" not in response)
