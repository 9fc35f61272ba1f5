# RUN
# CHECKS: 3
# SIMULATED
# LONG
# SLOW
# NEEDS: enr:node
"""A node's rank depends on what the other nodes measure, not on its own configuration."""
from lab import pay_each_other, scenario, until

with scenario(on_machines=True) as lab:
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

    first.machine.faults.incoming_bytes_per_s = 1_000_000
    for node in nodes:
        node.machine.skip_sleep(700)
    lab.verify("the other voters measure a slow link",
               until(lambda: last.state()["ratings"][first.id]["bandwidth"] < 10000000))
    lab.verify("the slow nexus hands over",
               until(lambda: last.state()["nexus"] not in (None, first.id)))
