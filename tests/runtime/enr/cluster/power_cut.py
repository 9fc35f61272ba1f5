# RUN
# CHECKS: 1
# SIMULATED
# NEEDS: enr:node
"""Four nodes lose power. Three come back, but the founder stays off."""
from cluster.common import start_all
from lab import pay_each_other, scenario

with scenario(on_machines=True) as lab:
    nodes = _, second, third, leaf = lab.network(4)
    lab.require("node 4 has no replica of the ledger", not leaf.is_voter())
    for node in nodes:
        node.kill()
    start_all(lab, nodes[1:])
    lab.verify("after a power cut, all nodes pay without the founder",
               pay_each_other(leaf, second) and pay_each_other(third, leaf))
