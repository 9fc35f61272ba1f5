# RUN
# CHECKS: 6
# SIMULATED
# LONG
# NEEDS: enr:node
"""All machines sleep for a month, which is longer than the escrow period."""
from cluster.common import any_logs, is_full_voter, pause, resume
from lab import pay_each_other, scenario, until

MONTH_S = 30 * 86400

with scenario(on_machines=True) as lab:
    nodes = first, second, third = lab.network(3)
    for step in pause, lambda node: node.machine.skip_sleep(MONTH_S), resume:
        for node in nodes:
            step(node)
    for number, node in enumerate(nodes, 1):
        lab.verify(f"node {number} counts the sleep as elapsed time", until(
            lambda: node.status()["up_ms"] > 1000 * MONTH_S and node.has_logged("clock.resumed")))
    lab.verify("payments go on", pay_each_other(first, second) and pay_each_other(third, second))
    lab.verify("all nodes are still voters", all(map(is_full_voter, nodes)))
    lab.verify("no clock is doubted, and ledger time has not jumped",
               not any_logs(nodes, " clock.skewed: | ledger.pool_redistributed: "))
