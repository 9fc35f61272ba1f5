# RUN
# CHECKS: 2
# WAITS: a simulated machine has only one interface
# LONG
# NEEDS: enr:node namespaces
"""The first interface of a machine is a bridge that is down and that no other machine can reach."""
from lab import pay_each_other, scenario

with scenario(on_machines=True) as lab:
    first, second = lab.network(2)
    machine = lab.machine(plugged=False)
    machine.configure("ip link add docker0 type bridge; ip address add 172.17.0.1/16 dev docker0")
    machine.plug()
    node = lab.member(first, machine=machine, rights=["--may-invite"])
    lab.verify("the node uses an address that the others can reach",
               pay_each_other(first, node) and pay_each_other(second, node))
    lab.verify("its invitations have that address", node.invite()[0].startswith("10.0.0.3:"))
