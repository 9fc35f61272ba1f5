# RUN
# CHECKS: 2
# SIMULATED
# NEEDS: enr:node
"""'enr admin backup' on a node without a replica of the ledger. Its key is all that it has to lose."""
from cluster.common import restore
from lab import scenario, until

with scenario(on_machines=True) as lab:
    founder, _, _, leaf = lab.network(4)
    lab.require("node 4 is not a voter", not leaf.is_voter())
    lab.verify("the backup is made", leaf.enr("backup", lab.path("backup")).succeeds())
    leaf.stop()
    restore(leaf, lab.path("backup"))
    lab.verify("the node runs from its backup and has its credits",
               leaf.start() and until(lambda: leaf.pays(founder)))
