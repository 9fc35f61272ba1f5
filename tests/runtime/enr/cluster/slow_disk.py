# RUN
# CHECKS: 2
# SIMULATED
# LONG
# NEEDS: enr:node
"""An fsync takes about 600 ms on all three voters, as on busy SD cards. Then the leader dies."""
from lab import leader, scenario, until

with scenario(on_machines=True) as lab:
    nodes = first, second, third = lab.network(3)

    # The first nexus may hand over to a better one, which is not what this test is about.
    def stable_term():
        term = first.state()["term"]
        first.let_run(6)
        return first.state()["term"] == term and term

    term = lab.require("the leader stays", until(stable_term))
    for node in nodes:
        node.machine.faults.sync_us = 600_000
    lab.verify("five payments succeed, without an election",
               all(second.pays(third) for _ in range(5)) and first.state()["term"] == term)
    leader(nodes).kill()
    payer, payee = (node for node in nodes if node.runs())
    lab.verify("the others elect a leader and pay", until(lambda: payer.pays(payee)))
