# RUN
# CHECKS: 2
# SIMULATED
# LONG
# NEEDS: enr:node
"""After a power cut, the machines have each other's addresses:
https://github.com/hashicorp/nomad/issues/12926"""
from cluster.common import start_all
from lab import pay_each_other, scenario, until


def restart_at(*hosts):
    for node, host in zip(lab.nodes, hosts):
        node.kill()
        node.machine.change_address(f"10.0.0.{host}")
    start_all(lab, lab.nodes)


with scenario(on_machines=True) as lab:
    first, second = lab.network(2)
    restart_at(2, 1)
    lab.verify("two nodes swap addresses", pay_each_other(first, second))

    third = lab.member(first)
    lab.require("node 3 takes part",
                until(lambda: third.has_voters(3)) and until(lambda: first.pays(third, 1000)))
    restart_at(1, 3, 2)
    lab.verify("three nodes rotate addresses",
               pay_each_other(first, second) and pay_each_other(second, third))
