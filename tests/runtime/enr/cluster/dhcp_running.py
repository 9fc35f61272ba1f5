# RUN
# CHECKS: 5
# SIMULATED
# LONG
# NEEDS: enr:node
"""A machine's address changes while its node runs, as when a laptop joins another Wi-Fi network."""
from lab import pay_each_other, scenario, until

with scenario(on_machines=True) as lab:
    others = first, _ = lab.network(2)
    node = lab.member(first, options=["--address", "0.0.0.0:7946"], rights=["--may-invite"])
    lab.require("node 3 takes part", pay_each_other(first, node))
    lab.verify("an invitation has a real address, not the wildcard",
               node.invite()[0].startswith("10.0.0.3:"))
    node.machine.change_address("10.0.0.103")
    for number, other in enumerate(others, 1):
        lab.verify(f"node {number} follows the change of address", until(
            lambda: other.peer(node.id)["address"] == "10.0.0.103:7946" and other.accepts(node)))
    lab.verify("the node pays and is paid", pay_each_other(first, node))
    lab.verify("a new invitation has the new address", node.invite()[0].startswith("10.0.0.103:"))
