# RUN
# CHECKS: 6
# SIMULATED
# LONG
# NEEDS: enr:node
"""A voter is restored from 'enr admin backup' while the only other voter with its payments is down."""
from cluster.common import restore, restore_without_leader
from lab import scenario

with scenario(on_machines=True) as lab:
    nodes, backup = lab.network(3), lab.path("backup")
    lab.require("enr admin backup", nodes[1].enr("backup", backup).succeeds())
    restore_without_leader(lab, nodes, lambda: restore(nodes[1], backup))
