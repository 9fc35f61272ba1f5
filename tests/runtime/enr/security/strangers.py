# RUN
# CHECKS: 7
# SIMULATED
# LONG
# NEEDS: enr:node
"""What a machine without a key of the network can read, replay or impersonate."""
import os
import socket
import struct

from lab import TIMEOUT_S, check, expect, leader, main, until
from security.peer import FORMAT, STRANGER_ALPN, TYPES, Member, Refused, Stranger

SECRET = "for members only"
AMOUNT = 77


def udp_socket(lab, port=0):
    udp = socket.socket(socket.AF_INET, socket.SOCK_DGRAM)
    lab.cleanups.append(udp.close)
    udp.bind(("127.0.0.1", port))
    return udp


def drain(connection):
    """Returns the datagrams or the pieces of a stream that have arrived so far."""
    pieces = []
    connection.setblocking(False)
    try:
        while piece := connection.recv(1 << 20):
            pieces.append(piece)
    except BlockingIOError:
        pass
    return pieces


def take_address(lab, node, caller):
    """Kills a node once `caller` knows its address, and listens on its TCP port."""
    expect(until(lambda: caller.peer(node.id)["address"] == f"127.0.0.1:{node.port}"),
           "the address of a node does not spread")
    node.kill()
    server = socket.create_server(("127.0.0.1", node.port))
    server.settimeout(TIMEOUT_S)
    lab.cleanups.append(server.close)
    return server


def impersonate(stranger, server, proves):
    """Answers one connection, and returns the messages that the stranger can decrypt."""
    try:
        stranger.accept(server)
        if proves:
            stranger.send(stranger.proof())
    except TimeoutError:
        raise
    except OSError:
        return []
    return stranger.receive_all()


def expect_refused_impostor(stranger, server, caller):
    """Answers connections until `caller` has refused the stranger's key twice."""
    def is_refused():
        heard = impersonate(stranger, server, proves=True)
        expect(not heard, f"the impostor has decrypted {len(heard)} messages")
        return caller.metric("connections_failed_total", "wrong_key") >= 2

    expect(until(is_refused), "the impostor's key is not refused")


@check
def nothing_is_sent_to_an_impostor_at_the_address_of_a_voter(lab):
    nodes = lab.network()
    nexus = leader(nodes)
    gone = next(node for node in nodes[1:] if node is not nexus)
    server, stranger = take_address(lab, gone, nexus), Stranger(lab)
    nexus.request("POST", "/v1/broadcast", SECRET)
    nexus.pay(gone.id, AMOUNT)
    expect_refused_impostor(stranger, server, nexus)


@check
def nothing_is_sent_before_both_keys_are_proved(lab):
    """The impostor has the ML-DSA key, but withholds the proof of the Ed25519 key."""
    a = lab.found()
    b = lab.member(a)
    expect(until(lambda: a.accepts(b)), "the nodes do not connect")
    server, stranger = take_address(lab, b, a), Stranger(lab, b)
    a.request("POST", "/v1/broadcast", SECRET)
    heard = until(lambda: impersonate(stranger, server, proves=False)) or []
    expect([len(message) for message in heard] == [128], f"the node has sent {heard}")


@check
def another_member_cannot_answer_for_a_node(lab):
    a = lab.found()
    b, other = lab.member(a), lab.member(a)
    expect(until(lambda: a.accepts(b) and a.accepts(other)), "the nodes do not connect")
    other.kill()
    server, stranger = take_address(lab, b, a), Stranger(lab, other)
    expect(until(lambda: not a.peer(other.id)["connected"]), "a killed node stays connected")

    def is_settled():
        """After a refusal, the node dials the address for any member, because DHCP may have
        reassigned it. `other` then receives only the node's proof and greeting."""
        refusals = a.metric("connections_failed_total", "wrong_key")
        heard = impersonate(stranger, server, proves=True)
        expect(not a.peer(b.id)["connected"], "the node that is down counts as connected")
        expect(not heard or (refusals and len(heard) == 2),
               f"the impostor has decrypted {len(heard)} messages after {refusals} refusals")
        return heard or a.metric("connections_failed_total", "wrong_key") >= 2

    expect(until(is_settled), "the impostor's key is not refused")


@check
def datagrams_cannot_be_read(lab):
    nodes = lab.network()
    nexus = leader(nodes)
    payer, payee = [node for node in nodes if node is not nexus]
    nexus.kill()
    udp = udp_socket(lab, nexus.port)
    payer.pay(payee.id, AMOUNT)
    datagrams = expect(drain(udp), "no datagram has arrived")
    readable = [one for one in datagrams if any(node.id.encode() in one for node in nodes)]
    expect(not readable, f"{len(readable)} of {len(datagrams)} datagrams contain a node id")


def query(member, node):
    """Returns a genuine datagram that changes nothing at its receiver."""
    gossip = {"Gossip": {"updates": []}}
    return member.seal(node, "FRAME", member.frame(node, "mesh", gossip))


@check
def datagrams_cannot_be_replayed_after_a_restart(lab):
    a = lab.found()
    member, udp = Member.join(lab, [a]), udp_socket(lab)
    recorded = [query(member, a) for _ in range(3)]
    with Refused([a], "replay", 3):
        for datagram in recorded * 2:
            udp.sendto(datagram, ("127.0.0.1", a.port))
    member.node.kill()
    a.stop()
    a.start()
    with Refused([a], "unknown_peer", 3):
        for datagram in recorded:
            udp.sendto(datagram, ("127.0.0.1", a.port))
    expect(a.metric("frames_received_total") == 0, "the restarted node has accepted a frame")


@check
def changed_and_foreign_datagrams_are_dropped_without_a_response(lab):
    a, foreign = lab.found(), lab.found()
    member, udp = Member.join(lab, [a]), udp_socket(lab)
    genuine = query(member, a)
    for node, reason, datagram in ((a, "bad_signature", genuine[:-20] + b"?" * 4 + genuine[-16:]),
                                   (a, "malformed", b"?" + os.urandom(300)),
                                   (foreign, "unknown_peer", genuine)):
        with Refused([node], reason):
            udp.sendto(datagram, ("127.0.0.1", node.port))
    udp_socket(lab).sendto(genuine, ("127.0.0.1", a.port))
    with Refused([a], "replay"):
        udp.sendto(genuine, ("127.0.0.1", a.port))
    expect(not drain(udp), "a node has responded to the source address")


@check
def the_handshake_refuses_foreign_keys_and_replayed_proofs(lab):
    a = lab.found()
    member = Member.join(lab, [a])
    alpn = f"enr/{FORMAT}/{member.network.hex()}"
    member.node.stop()
    stranger, thief = Stranger(lab), Stranger(lab, member.node)

    def expect_refusal(client, what, proof):
        """Only the node's own proof may arrive before the connection is closed."""
        client.send(proof)
        heard = client.receive_all()
        expect(all(len(message) == 128 for message in heard), f"{what} is accepted: {heard}")

    stranger.connect(a, alpn)
    expect(not stranger.receive_all(), "a key that is not in the roster is accepted")
    thief.connect(a, alpn)
    earlier_proof = thief.proof()
    expect_refusal(thief, "the node's own proof", thief.receive())
    thief.connect(a, alpn)
    expect_refusal(thief, "the proof of another connection", earlier_proof)
    thief.connect(a, alpn)
    expect_refusal(thief, "a key of zeros", bytes(128))
    stranger.connect(a, STRANGER_ALPN)
    expect_refusal(stranger, "a stranger's key of zeros", bytes(128))

    # The genuine proof is accepted, but a repeated TLS record ends the connection.
    hello = struct.pack("<BBQQBB24x", 1, 0, 1234, 0, FORMAT, FORMAT)
    broadcast = struct.pack("<BQQB", 2, 0, 1, TYPES["NODE_BROADCAST"]) + b"once"
    thief.connect(a, alpn)
    thief.send(thief.proof(), hello)
    record = thief.encrypt(broadcast)
    thief.socket.sendall(record)
    expect(until(lambda: a.status()["broadcasts"]), "the genuine proof is not accepted")
    before = a.metric("connections_failed_total", "protocol")
    thief.socket.sendall(record)
    thief.receive_all()
    expect(a.metric("connections_failed_total", "protocol") > before, "the record is not refused")
    expect(len(a.status()["broadcasts"]) == 1, "a repeated record is accepted")


main()
