# RUN
# CHECKS: 1
# WAITS: it runs nats-server
# LONG
# NEEDS: enr:gateway nats-server
"""Notes converge when the nodes communicate through NATS."""
import json
import socket

from gateway.household import household
from lab import check, expect, main, until
from memory.partition import survive_a_partition


@check
def the_result_is_the_same_over_nats(lab):
    port = lab.port()
    lab.spawn("nats-server", "-a", "127.0.0.1", "-p", str(port))
    expect(until(lambda: not socket.create_connection(("127.0.0.1", port)).close()), "NATS does not start")
    nodes = household(lab, "a", "b", "c", rights=["--admin"])
    for node in nodes:
        node.stop()
        config = node.read("enr.toml").decode()
        node.write("enr.toml", config.replace("[gossip]\n", f'[gossip]\nbus = "nats://127.0.0.1:{port}"\n'))
    for node in nodes:
        node.start()
    survive_a_partition(lab, *nodes)
    expect('"Bus"' in json.dumps(nodes[0].status()["reachability"]), lambda: str(nodes[0].status()["reachability"]))


main()
