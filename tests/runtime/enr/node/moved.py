# RUN
# CHECKS: 2
# SIMULATED
# NEEDS: enr:node
"""Both nodes change their addresses while stopped, so each knows only the other's old address. They
must reconnect once seed_addresses contains a new address."""
from lab import scenario, until

with scenario() as lab:
    first, second = lab.up(2, "--seconds", 2, "--idle")
    for node in first, second:
        old, node.port = f'"127.0.0.1:{node.port}"', lab.port()
        config = node.read("enr.toml").decode()
        node.write("enr.toml", config.replace(old, f'"127.0.0.1:{node.port}"'))
    second.set_gossip("seed_addresses", [])
    lab.require("the nodes start", first.start() and second.start())
    second.let_run(4)
    lab.verify("they do not find each other", second.accepts(second) and not second.accepts(first))
    second.stop()
    second.set_gossip("seed_addresses", [f"127.0.0.1:{first.port}"])
    lab.verify("a seed address connects them",
               second.start() and until(lambda: second.accepts(first)))
