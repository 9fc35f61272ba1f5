# RUN
# CHECKS: 3
# WAITS: it uses the kernel's NAT
# LONG
# NEEDS: enr:node namespaces nft
"""A node is behind a NAT that forwards its port, as in a container started with `docker run -p`."""
from lab import pay_each_other, scenario

with scenario(on_machines=True) as lab:
    first, second = lab.network(2)
    router, container = lab.machine(), lab.machine(plugged=False)
    container.plug_behind(router, "172.17.0")
    router.nft("add chain ip nat in { type nat hook prerouting priority -100; }\n"
               "add rule ip nat in iifname eth0 meta l4proto { tcp, udp } th dport 7946 "
               f"dnat to {container.address}")
    node = lab.join(first, machine=container, options=["--address", f"{router.address}:7946"], rights=["--may-invite"])
    lab.verify("a node starts with the address of a forwarded port", node.runs())
    lab.verify("the node behind the NAT pays and is paid",
               pay_each_other(first, node) and pay_each_other(second, node))
    lab.verify("a node joins through the forwarded port", pay_each_other(first, lab.member(node)))
