# RUN
# CHECKS: 3
# WAITS: IPv6 is not simulated
# LONG
# NEEDS: enr:node namespaces
"""Node 1 has only IPv4, node 3 has only IPv6, and node 2 has both."""
from paths.common import path_is
from lab import pay_each_other, scenario, skip, until

with scenario(on_machines=True) as lab:
    machines = [lab.machine() for _ in range(3)]
    for machine in machines[1:]:
        command = f"ip address add fd00::{machine.number}/64 dev eth0 nodad"
        if not machine.run(*command.split()).succeeds():
            skip("the kernel has no IPv6")
    machines[2].configure("ip -4 address flush dev eth0")
    first, second = lab.network(2, machines=machines[:2], rights=["--may-invite"])

    third = lab.join(second, machine=machines[2])
    lab.verify("a node with only IPv6 joins", third.runs())
    lab.verify("it has a direct path over IPv6", until(lambda: path_is(third, third, second, "Udp"))
               and third.peer(second.id)["address"] == "[fd00::2]:7946")
    lab.verify("it reaches the node with only IPv4 through a relay", pay_each_other(first, third)
               and until(lambda: path_is(third, third, first, "Relay")))
