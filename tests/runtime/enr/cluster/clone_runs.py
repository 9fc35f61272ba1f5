# RUN
# CHECKS: 3
# SIMULATED
# LONG
# NEEDS: enr:node
"""The SD card of a voter is cloned for another machine. Both machines run."""
from cluster.common import copy, start_all
from lab import Node, pay_each_other, scenario, until

with scenario(on_machines=True) as lab:
    first, original, third = lab.network(3)
    original.stop()
    clone = Node(lab)
    copy(original.directory, clone.directory)
    start_all(lab, [original, clone])
    lab.verify("both machines report that they use one key", until(
        lambda: all(node.has_logged("node.duplicate_key") for node in (original, clone))))
    lab.verify("a peer reports it too",
               any(node.has_logged("member.duplicate_key") for node in (first, third)))
    clone.stop()
    lab.verify("the original works again when the clone has stopped",
               pay_each_other(original, first) and until(original.is_voter))
