# RUN
# CHECKS: 4
# WAITS: it measures a node's CPU time and descriptors under a flood
# BUILD: both
# LONG
# NEEDS: enr:node
"""Strangers get fixed limits of descriptors, memory and CPU time."""
import json
import os
import pathlib
import resource
import socket
import struct
import time

from lab import SANITIZED, TIMEOUT_S, check, expect, main, until
from security.peer import STRANGER_ALPN, TYPES, Member, Stranger


def descriptors(node):
    return len(os.listdir(f"/proc/{node.process.pid}/fd"))


def cpu_seconds(node):
    fields = pathlib.Path(f"/proc/{node.process.pid}/stat").read_text().rpartition(")")[2].split()
    return (int(fields[11]) + int(fields[12])) / os.sysconf("SC_CLK_TCK")


def join_request():
    """Returns a well-formed request with a random secret."""
    request = {"secret": os.urandom(16).hex(), "name": "stranger", "is_name_required": False,
               "region": 0, "founds_region": False, "possession": "00" * 64}
    return bytes([TYPES["NODE_JOIN"]]) + json.dumps(request).encode()


@check
def handshakes_with_new_keys_do_not_exhaust_the_descriptors(lab):
    """The node has systemd's default limit, and the handshakes come from many addresses."""
    a = lab.found(start=False)
    a.start(max_files=1024)
    stranger, idle = Stranger(lab), descriptors(a)
    for i in range(1100):
        stranger.replace_tls_key()
        stranger.connect(a, STRANGER_ALPN, source=f"127.0.1.{i % 200 + 1}")
        stranger.send(stranger.proof())
    stranger.receive()
    expect(descriptors(a) < idle + 256, f"the node has {descriptors(a)} open descriptors")
    expect(a.enr("status").returncode == 0, "enr status fails")
    lab.member(a)
    expect(until(lambda: descriptors(a) < idle + 16), "the strangers' connections stay open")


@check
def a_connection_is_closed_after_one_wrong_token(lab):
    a, stranger = lab.found(), Stranger(lab)
    before = a.megabytes()
    stranger.connect(a, STRANGER_ALPN)
    stranger.send(stranger.proof())
    stranger.receive()
    stranger.send(*[join_request() for _ in range(200)])
    responses = stranger.receive_all()
    expect(len(responses) == 1 and b"token" in responses[0], f"the responses are {responses[:3]}")
    expect(SANITIZED or a.megabytes() - before < 16, f"{a.megabytes() - before} MB more memory")


@check
def silent_connections_do_not_keep_a_new_node_out(lab):
    a = lab.found()
    invitation = a.invite()
    for source in ["127.0.0.9"] * 140 + [f"127.0.2.{i + 1}" for i in range(140)]:
        silent = socket.create_connection(("127.0.0.1", a.port), TIMEOUT_S, (source, 0))
        lab.cleanups.append(silent.close)
    b = lab.member(a, invitation=invitation)
    expect(until(lambda: a.accepts(b)), "the new node is not accepted")


@check
def forged_datagrams_do_not_silence_a_node(lab):
    """Sends 30,000 datagrams per second for two seconds. Most have the id of a live connection and
    fresh counters, so only their authentication tag is wrong. The others have an unknown id."""
    a = lab.found()
    victim = lab.member(a)
    member = Member.join(lab, [a, victim])
    genuine = member.seal(victim, "FRAME", bytes(200))
    # A node that is slow to start is rightly suspected between its join and its start.
    expect(until(lambda: a.peer(victim.id)["state"] == "Alive"), "the victim is not alive")
    cpu_before, logged_before = cpu_seconds(victim), len(a.log())
    with socket.socket(socket.AF_INET, socket.SOCK_DGRAM) as udp:
        for burst in range(600):
            forged = genuine[:12] + struct.pack("<Q", 1_000_000 + burst) + genuine[20:]
            if burst % 4 == 0:
                forged = forged[:4] + os.urandom(8) + forged[12:]
            for _ in range(100):
                udp.sendto(forged, ("127.0.0.1", victim.port))
            time.sleep(100 / 30_000)
    dropped = victim.metric("messages_dropped_total", "bad_signature")
    expect(dropped >= 5000, f"only {dropped} datagrams have reached the check of the tag")
    expect(victim.metric("messages_dropped_total", "unknown_peer"), "no unknown id is counted")
    cost_us = (cpu_seconds(victim) - cpu_before) / dropped * 1e6
    expect(SANITIZED or cost_us < 50, f"a forged datagram costs {cost_us:.0f} µs of CPU time")
    expect(until(lambda: a.pay(victim.id) == "paid"), "the victim cannot be paid")
    name = a.peer(victim.id)["name"]
    expect(f"member.suspect: Node {name} " not in a.log()[logged_before:],
           "the victim was suspected")
    member.flush(victim)


_, max_files = resource.getrlimit(resource.RLIMIT_NOFILE)
resource.setrlimit(resource.RLIMIT_NOFILE, (min(4096, max_files), max_files))
main()
