# RUN
# CHECKS: 5
# SIMULATED
# LONG
# NEEDS: enr:node
"""A voter is restored while the others run. Then a data directory is moved while a voter is
lost."""
from cluster.common import any_logs, copy, restore
from lab import pay_each_other, scenario, until

with scenario(on_machines=True) as lab:
    nodes = first, node, third = lab.network(3)
    lab.require("enr admin backup", node.enr("backup", lab.path("backup")).succeeds()
                and until(lambda: first.pays(node, 100)))
    node.kill()
    restore(node, lab.path("backup"))
    lab.verify("the restored node rejoins as a new member", node.start()
               and until(lambda: node.has_logged("raft.rejoining")) and until(node.is_voter))
    lab.verify("no Raft message is reported as malformed",
               until(lambda: node.pays(first)) and not any_logs(nodes, "RAFT.*malformed"))
    lab.require("the node has a leader",
                until(lambda: node.has_logged("raft.leader_elected")) and until(node.is_voter))
    third.stop()
    lab.verify("the new member votes", pay_each_other(first, node))

    node.stop()
    copy(node.directory, lab.path("moved"))
    restore(node, lab.path("moved"))
    lab.verify("a copy that cannot be verified is reported",
               node.start() and until(lambda: node.has_logged("raft.log_unverified")))
    while_running = node.enr("log", "trust")
    node.stop()
    lab.verify("after 'enr admin log trust' on the stopped node, two voters pay",
               while_running.fails() and node.enr("log", "trust").succeeds() and node.start()
               and pay_each_other(first, node))
