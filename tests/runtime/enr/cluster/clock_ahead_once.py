# RUN
# CHECKS: 8
# SIMULATED
# LONG
# NEEDS: enr:node
"""One of three nodes starts once with its clock a year ahead."""
from cluster.common import YEAR_S, any_logs, has_right_clock, is_full_voter
from lab import pay_each_other, scenario, until

with scenario(on_machines=True) as lab:
    first, second, node = lab.network(3)
    node.stop()
    node.machine.set_clock_error(YEAR_S)
    lab.verify("the node notices its wrong clock", node.start() and until(
        lambda: node.has_finding("clock_skewed") and node.has_logged("clock.skewed")))
    lab.verify("enr status warns of it", node.enr("status").succeeds("WARNING: This node's clock"))
    lab.verify("enr doctor and the other nodes report it",
               node.enr("doctor").says("This node's clock")
               and until(lambda: first.has_finding("peer_clock_skewed")))
    lab.verify("the others trust their clocks", not any_logs([first, second], r" clock\."))
    lab.verify("it pays all the same", pay_each_other(first, node))

    node.stop()
    node.machine.set_clock_error(0)
    lab.verify("with the right clock, it is a voter again",
               node.start() and until(lambda: is_full_voter(node))
               and until(lambda: has_right_clock(node)) and first.has_voters(3))
    lab.verify("its announcements override those of the wrong boot", node.enr("drain").succeeds()
               and until(lambda: first.enr("pay", node.id, 1).fails("(?i)drain")))
    lab.verify("it pays and is paid",
               node.enr("drain", "off").succeeds() and pay_each_other(first, node))
