# RUN
# CHECKS: 5
# SIMULATED
# LONG
# NEEDS: enr:node
"""A batch names payees in three regions."""
from cluster.common import found_without_deposits, new_region
from lab import scenario, until
from lab.payments import batch_status


def batch_ends(status, third_amount, key):
    body = f"{second.id} 500\n{local.id} 50\n{third.id} {third_amount}"
    return until(lambda: batch_status(payer, body, key) == status)


with scenario(on_machines=True) as lab:
    payer = found_without_deposits(lab)
    second, third, local = new_region(lab, payer, 1), new_region(lab, payer, 2), lab.member(payer)
    lab.require("the payer sees the payees", until(lambda: all(map(payer.sees, lab.nodes[1:]))))
    before = lab.require("the ledger can be read", until(lambda: payer.credits(payer)))

    lab.verify("a batch that cannot be paid in full debits nothing",
               batch_ends("refused", before, "too-much") and payer.credits(payer) == before)
    lab.verify("the payer is debited once",
               batch_ends("paid", 200, "across") and payer.credits(payer) == before - 750 - 15)
    lab.verify("each payee is credited in its own region",
               until(lambda: second.credits(second) == 500)
               and until(lambda: third.credits(third) == 200) and payer.credits(local) == 50)
    lab.verify("no credits stay in the payer's region",
               second.id not in payer.json("balance")["balances"])
    lab.verify("the payee can spend the credits", until(lambda: second.pays(payer, 100)))
