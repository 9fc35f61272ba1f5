# RUN
# CHECKS: 2
# SIMULATED
# LONG
# NEEDS: enr:node
"""After a reboot, DHCP assigns another address to a machine whose node has the default settings."""
from lab import pay_each_other, scenario

with scenario(on_machines=True) as lab:
    first, _, node = lab.network(3)
    node.stop()
    node.machine.change_address("10.0.0.103")
    lab.verify("the node starts with a new address", node.start())
    lab.verify("the node pays and is paid", pay_each_other(node, first))
