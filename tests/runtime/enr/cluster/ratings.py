# RUN
# CHECKS: 3
# WAITS
# LONG
# SLOW
# NEEDS: enr:node namespaces tc
"""A node's rank depends on what the other nodes measure, not on its own configuration."""
from lab import pay_each_other, scenario, skip, until

with scenario(on_machines=True) as lab:
    lab.enable_faults()
    # All scores are equal, so the lowest id leads.
    nodes = first, _, last = sorted(lab.network(3), key=lambda node: node.id)
    lab.require("the lowest id leads", until(lambda: first.state()["nexus"] == first.id))

    last.stop()
    last.write("enr.toml", "\n[credits]\ninitial_reputation = 1.0\n", "a")
    lab.require("the node restarts", last.start() and pay_each_other(first, last))
    term = first.state()["term"]
    # Two reports later, the nexus has reviewed the leadership several times.
    for _ in range(2):
        seen = first.state()["aggregated"]
        lab.require("the nexus aggregates", until(lambda: first.state()["aggregated"] != seen))
    lab.verify("a node cannot make itself nexus",
               first.state()["nexus"] == first.id and first.state()["term"] == term)

    limit = f"tc qdisc add dev {first.machine.port} root tbf rate 8mbit burst 16k latency 50ms"
    if not lab.switch.run(*limit.split()).succeeds():
        skip("the kernel cannot limit the rate of a link")
    for node in nodes:
        node.machine.fault("skipped", 700)
    lab.verify("the other voters measure a slow link",
               until(lambda: last.state()["ratings"][first.id]["bandwidth"] < 10000000))
    lab.verify("the slow nexus hands over",
               until(lambda: last.state()["nexus"] not in (None, first.id)))
