# RUN
# CHECKS: 8
# LONG
# WAITS: it runs nats-server
# NEEDS: enr:node enr:nats nats-server
"""Three nodes run the same payments twice: over direct connections, and over a NATS server that is
restarted midway. Both runs must end with the same balances."""
import re
import socket

from lab import Node, run, scenario, until
from lab.payments import pay_once


def serve():
    server = lab.spawn("nats-server", "-a", "127.0.0.1", "-p", port)
    lab.require("the server starts", until(lambda: server.result().says("Server is ready")))
    return server


def pay_rounds(nodes, rounds):
    first, second, third = nodes
    return all(pay_once(first, second, 100 * number) and pay_once(second, third, 7 * number)
               and pay_once(third, first, 1) for number in rounds)


def start(nodes):
    lab.require("the nodes have a leader", all(node.start() for node in nodes)
                and until(lambda: all(node.state()["nexus"] for node in nodes)))


def stop(nodes):
    """Returns the hash of the accounts, once all nodes agree on it."""
    def agreed():
        hashes = {node.enr("status", "--json").find(r'"accounts_hash":"(\w+)"') for node in nodes}
        return len(hashes) == 1 and hashes.pop()
    accounts = until(agreed)
    for node in nodes:
        node.stop()
    return accounts


def injects_a_command(node):
    """Sends messages whose sender's name contains a NATS command, which the node might repeat."""
    with socket.create_connection(("127.0.0.1", port), 60) as connection:
        messages = (line for line in connection.makefile("rb") if b"MSG" in line)
        connection.sendall(b'CONNECT {"verbose": false}\r\nSUB enr.> 1\r\nSUB stolen 2\r\n')
        network = next(messages).split(b".")[1]  # from the node's connection attempts
        name = b"x 0\r\n\r\nPUB stolen 2\r\nhi\r\nPUB zzz"
        assert len(name) == 32
        for load in 2, 3:
            message = bytes([load]) + name + b"12345678" + b"hello"
            connection.sendall(b"PUB enr.%s.%s %d\r\n%s\r\n" %
                               (network, node.id.encode(), len(message), message))
        connection.settimeout(3)
        try:  # the node keeps trying to connect
            return any(b"MSG stolen" in next(messages) for _ in range(20))
        except TimeoutError:
            return False


with scenario() as lab:
    direct = lab.up(3, "--seconds", 1, "--idle")
    # Both runs start with the same ledger.
    bus, port = [Node(lab) for _ in direct], lab.port()
    for original, copy in zip(direct, bus):
        run("cp", "-r", original.directory, copy.directory)
        copy.set_gossip("bus", f"nats://127.0.0.1:{port}")

    start(direct)
    lab.verify("payments with direct connections", pay_rounds(direct, range(1, 6)))
    accounts = stop(direct)

    server = serve()
    start(bus)
    has_paid = pay_rounds(bus, [1, 2, 3])
    server.stop()
    server = serve()
    lab.verify("payments over a NATS server", has_paid and pay_rounds(bus, [4, 5]))
    lab.verify("both end with the same accounts", accounts and stop(bus) == accounts)
    lab.verify("no node reports a problem",
               not any(re.search("cannot|Z error ", node.log(), re.I) for node in bus))

    node = bus[0]
    server.stop()
    earlier = len(node.log())
    has_warned = node.start() and until(lambda: "path.bus_down" in node.log()[earlier:])
    advice = node.enr("doctor")
    lab.verify("the doctor blames the bus, not TCP", advice.says("does not respond over NATS") and not advice.says("TCP"))
    serve()
    lab.verify("a missing server is logged", has_warned and until(lambda: "path.bus_up" in node.log()[earlier:]))
    node.stop()
    lab.verify("a sender's name cannot inject a NATS command",
               node.start() and not injects_a_command(node))
    node.stop()
    node.set_gossip("bus", "amqp://here")
    lab.verify("another kind of bus is refused",
               node.enr("node").exits(2, "gossip.bus: invalid URL"))
