# RUN
# CHECKS: 6
# SIMULATED
# LONG
# NEEDS: enr:node
"""Like old_backup.py, with a plain copy of the data directory that is written over the same
files."""
from cluster.common import copy, restore_without_leader
from lab import scenario, until

with scenario(on_machines=True) as lab:
    nodes = _, second, _ = lab.network(3)
    second.stop()
    lab.require("node 2 is copied", copy(second.directory, lab.path("copy")))
    lab.require("node 2 votes again", second.start() and until(second.is_voter))
    # A restore is recognized only more than a second after the last write in the copy.
    second.let_run(1)
    restore_without_leader(lab, nodes, lambda: copy(lab.path("copy"), second.directory))
