# RUN
# CHECKS: 1
# WAITS: a simulated machine has only one interface
# LONG
# NEEDS: enr:node namespaces nft
"""Every machine has the address of Docker's bridge, and one accepts no incoming connections."""
from lab import pay_each_other, scenario

with scenario(on_machines=True) as lab:
    machines = [lab.machine() for _ in range(3)]
    for machine in machines:
        machine.connect("docker0", machine, "container")
        machine.configure("ip address add 172.17.0.1/16 dev docker0")
    machines[2].drop("input", "ct state new")
    _, second, third = lab.network(3, machines=machines)
    lab.verify("the nodes pay each other", pay_each_other(second, third))
