# RUN
# CHECKS: 2
# WAITS: it counts the IP fragments of the real kernel
# LONG
# NEEDS: enr:node namespaces nft
"""The links have an MTU of 1,280 bytes, like Tailscale's, and drop IP fragments."""
from lab import scenario, until
from lab.payments import batch_status


def pays_batch(payer, count):
    """The count is also the idempotency key, so a retry pays only once."""
    return until(lambda: batch_status(payer, f"{payee.id} 1\n" * count, count) == "paid")


with scenario(on_machines=True) as lab:
    machines = [lab.machine() for _ in range(3)]
    for machine in machines:
        machine.configure("ip link set eth0 mtu 1280")
        machine.nft("""add table netdev mtu
            add chain netdev mtu in { type filter hook ingress device eth0 priority 0; }
            add rule netdev mtu in ip frag-off & 0x3fff != 0 counter drop
            add rule netdev mtu in exthdr frag exists counter drop""")
    payee, *payers = lab.network(3, machines=machines)
    # The frames of these batches range from far below the maximum datagram size to far above it. At
    # least one of the two payers is not the leader, and so has to send them.
    lab.verify("batches of all sizes are paid", all(
        pays_batch(payer, count) for count in (1, 10, *range(20, 35), 40) for payer in payers))
    lab.verify("no packet was fragmented", all(
        machine.run("nft", "list", "ruleset").stdout.count("counter packets 0 ") == 2
        for machine in machines))
