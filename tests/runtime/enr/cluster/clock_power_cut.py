# RUN
# CHECKS: 8
# SIMULATED
# LONG
# NEEDS: enr:node
"""The power fails. Three machines without real-time clocks boot with different old times, and a
time server corrects them later."""
import time

from cluster.common import has_right_clock, is_full_voter, start_all
from lab import pay_each_other, scenario, until

with scenario(on_machines=True) as lab:
    nodes = first, second, third = lab.network(3)
    for node, behind_s in zip(nodes, (600, 86400, time.time())):
        node.kill()
        node.machine.set_clock_error(-behind_s)
    start_all(lab, nodes)
    for number, node in enumerate(nodes, 1):
        lab.verify(f"node {number} notices that the clocks differ",
                   until(lambda: node.has_finding("clock_skewed")))
    lab.verify("payments work while the clocks are wrong",
               pay_each_other(first, second) and pay_each_other(third, second))
    for node in nodes:
        node.machine.set_clock_error(0)
    for number, node in enumerate(nodes, 1):
        lab.verify(f"node {number} follows the correction without a restart",
                   until(lambda: has_right_clock(node)) and is_full_voter(node))
    lab.verify("payments work afterwards", until(lambda: first.pays(second))
               and until(lambda: second.pays(third)) and until(lambda: third.pays(first)))
