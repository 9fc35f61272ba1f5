# RUN
# CHECKS: 1
# WAITS: it runs nats-server
# LONG
# NEEDS: enr:node nats-server
"""What another client of the NATS server can read."""
import re
import socket

from lab import TIMEOUT_S, check, expect, leader, main, until

SECRET = "for members only"
AMOUNT = 77


@check
def a_subscriber_of_the_bus_cannot_read(lab):
    port = lab.port()
    lab.spawn("nats-server", "-a", "127.0.0.1", "-p", str(port))
    subscriber = expect(until(lambda: socket.create_connection(("127.0.0.1", port), TIMEOUT_S)),
                        "nats-server does not start")
    lab.cleanups.append(subscriber.close)
    nodes = lab.network(settings=f'bus = "nats://127.0.0.1:{port}"\n')
    nexus = leader(nodes)
    payer, payee = [node for node in nodes if node is not nexus]

    def synchronize():
        """Returns all that the server has sent before its response to a PING."""
        subscriber.sendall(b"PING\r\n")
        received = b""
        while b"PONG\r\n" not in received:
            received += expect(subscriber.recv(1 << 20), "nats-server has closed the connection")
        return received

    subscriber.sendall(b"CONNECT {}\r\nSUB > 1\r\n")
    synchronize()
    payer.request("POST", "/v1/broadcast", SECRET)
    expect(until(lambda: payer.pay(payee.id, AMOUNT) == "paid"), "the nodes do not pay")
    expect(until(lambda: payee.status()["broadcasts"]), "the broadcast does not arrive")
    traffic = synchronize()
    expect(b"MSG " in traffic, "the nodes do not use the bus")
    # The subject names the receiver. The header has a type, the sender and a random stream number.
    payloads = re.sub(rb"MSG \S+ 1 \d+\r\n.[0-9a-f]{32}.{8}", b"", traffic, flags=re.S)
    expect(payee.id.encode() not in payloads, "the payment is readable")
    expect(SECRET.encode() not in traffic, "the broadcast is readable")


main()
