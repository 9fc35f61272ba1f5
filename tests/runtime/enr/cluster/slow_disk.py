# RUN
# CHECKS: 2
# WAITS
# LONG
# NEEDS: enr:node namespaces
"""Every fsync takes 600 ms on all three voters, as on busy SD cards. Then the leader dies."""
from lab import leader, scenario, until

with scenario(on_machines=True) as lab:
    lab.enable_faults()
    nodes = first, second, third = lab.network(3)

    # The first nexus may hand over to a better one, which is not what this test is about.
    def stable_term():
        term = first.state()["term"]
        first.let_run(6)
        return first.state()["term"] == term and term

    term = lab.require("the leader stays", until(stable_term))
    for node in nodes:
        node.machine.fault("slow", 600)
    lab.verify("five payments succeed, without an election",
               all(second.pays(third) for _ in range(5)) and first.state()["term"] == term)
    leader(nodes).kill()
    payer, payee = (node for node in nodes if node.runs())
    lab.verify("the others elect a leader and pay", until(lambda: payer.pays(payee)))
