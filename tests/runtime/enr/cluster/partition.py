# RUN
# CHECKS: 10
# SIMULATED
# NEEDS: enr:node
"""Tests three machines. Each joins with one command; then the leader is
partitioned from the others and reconnected."""
import re

from lab import ENR, Node, leader, scenario, until


def replica(node):
    return re.sub(r"(?m)^Stale.*\n", "", node.enr("balance", "--stale").stdout)


with scenario(on_machines=True) as lab:
    nodes = first, second, third = lab.found(), Node(lab), Node(lab)
    lab.verify("the first machine founds a network", until(first.is_leader))
    for node in second, third:
        lab.verify(f"machine {node.machine.number} joins with one command",
                   node.start(command=[ENR, "join", *first.invite()])
                   and until(lambda: node.accepts(first)))
    lab.verify("all three are voters",
               until(lambda: all(node.is_voter() for node in nodes) and first.has_voters(3)))
    lab.verify("the first machine pays the others",
               until(lambda: first.pays(second, 100)) and until(lambda: first.pays(third, 100)))

    old = leader(nodes)
    payer, payee = (node for node in nodes if node is not old)
    old.machine.isolate()
    lab.verify("the others have a leader without it",
               until(lambda: payer.state()["nexus"] in (payer.id, payee.id)))
    lab.verify("the others go on paying", until(lambda: payer.pays(payee, 7)))
    # Exit status 3 means that the outcome is unknown.
    lab.verify("the partitioned machine does not confirm a payment",
               old.enr("pay", payer.id, 5).returncode in (1, 3))
    old.machine.reconnect()
    until(lambda: not old.is_leader())
    credits = payee.enr("status", "-v").find(r"It has (\d+) credits")
    lab.verify("after the partition heals, all replicas agree",
               until(lambda: "" != replica(first) == replica(second) == replica(third)))
    lab.verify("it has the payments that it missed", f" {credits} " in replica(old))
