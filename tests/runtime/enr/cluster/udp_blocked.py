# RUN
# CHECKS: 1
# SIMULATED
# LONG
# NEEDS: enr:node
"""The firewall of a new machine lets TCP in, but not UDP."""
from lab import pay_each_other, scenario

with scenario(on_machines=True) as lab:
    first, second = lab.network(2)
    machine = lab.machine()
    machine.faults.drops_datagrams = True
    node = lab.member(first, machine=machine)
    lab.verify("a node without UDP pays and is paid",
               pay_each_other(first, node) and pay_each_other(second, node))
