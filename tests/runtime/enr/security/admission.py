# RUN
# CHECKS: 5
# SIMULATED
# LONG
# NEEDS: enr:node
"""A member writes statements to its shared log that `enr` would never write."""
import base64
import pathlib

from lab import check, expect, main, until
from security.peer import STRANGER_ALPN, TYPES, Member, Stranger

QUOTA = 20


def members(node):
    return {peer["id"] for peer in node.status()["peers"] if not peer["revoked"]}


def certify(member, name):
    return member.command(f"certify {name}").decode()


def revoke(by, member, *options):
    result = by.enr("revoke", member.id, *options)
    expect(result.returncode == 0, "enr admin revoke: " + result.output)


@check
def a_member_cannot_fill_the_roster(lab):
    a = lab.found()
    member = Member.join(lab, [a], rights=["--may-invite"])
    invented = [certify(member, f"invented-{i}") for i in range(QUOTA + 10)]
    # The log arrives in order, so this entry takes effect after all the certificates.
    member.append("revocation", {"statement": {"Revoke": {"id": invented[0], "cutoff": {}}}})
    expect(until(lambda: a.peer(invented[0])["revoked"]), "the member's log does not arrive")
    admitted = 1 + len(members(a) & set(invented))
    expect(admitted == QUOTA, f"the member has admitted {admitted} nodes")
    revoke(a, member, "--yes")
    a.stop()
    a.start()
    b = lab.member(a)
    expect(until(lambda: a.accepts(b)), "a new node is not accepted")
    expect(members(a) == {a.id, b.id}, f"{len(members(a))} nodes are members")


@check
def a_member_cannot_escape_revocation_by_rewriting_its_admission(lab):
    """The member certifies itself and damages its own records. Its inviter, which is no admin,
    must still be able to revoke it, and the revocation must survive a rolling restart."""
    a = lab.found()
    inviter = lab.member(a, rights=["--may-invite"])
    member = Member.join(lab, [a, inviter], inviter=inviter, rights=["--may-invite"])
    rights = {"admin": True, "invite": True, "vote": True}
    member.append("certificate", {"statement": {"Certify": {"id": member.id, "name": "again",
                                                            "rights": rights}},
                                  "public_key": "00" * 1376, "possession": "00" * 64})
    for kind in ("certificate", "key-change", "revocation"):
        member.append(kind, {"statement": "damaged"})
    member.append("revocation", {"statement": {"Revoke": {"id": a.id, "cutoff": {}}}})
    last = certify(member, "last")
    expect(until(lambda: all(last in members(node) for node in (a, inviter))),
           "the member's log does not arrive")
    expect(a.id in members(inviter), "the member has revoked the founder")

    revoke(inviter, member, "--yes")
    expect(until(lambda: member.id not in members(a)), "the revocation does not spread")
    for node in (a, inviter):
        node.stop()
        expect(node.start(), "a node does not restart")
    expect(until(lambda: a.accepts(inviter)), "the nodes do not reconnect")
    for node in (a, inviter):
        peer = node.peer(member.id)
        expect(peer["revoked"] and not peer["connected"], f"after the restart: {peer}")


@check
def a_signature_for_a_local_program_is_no_admission_or_revocation(lab):
    """Admissions and revocations take effect through the signed checkpoint of their log. Ed25519
    is deterministic, so /v1/sign could forge a checkpoint only if it reproduces a genuine one."""
    a = lab.found()
    revoke(a, lab.member(a))
    notes = [path.read_text() for path in pathlib.Path(a.directory).rglob("checkpoint")]
    expect(notes, "the node has no checkpoint")
    for note in notes:
        body, _, lines = note.partition("\n\n")
        genuine = [base64.b64decode(line.split()[-1])[4:] for line in lines.splitlines()]
        expect(any(len(signature) == 64 for signature in genuine), "no Ed25519 signature is found")
        forged = bytes.fromhex(a.post("/v1/sign", body + "\n")["signature"])
        expect(forged not in genuine, "a local program can sign a checkpoint")


@check
def a_root_statement_outlives_its_carrier(lab):
    a = lab.found()
    inviter = lab.member(a, rights=["--may-invite"])
    carrier = lab.member(inviter)
    guest = lab.join(a, start=False, rights=("--guest",))
    expect(until(lambda: len(members(carrier)) == len(members(a)) == 4), "the logs do not spread")
    guest.id, = members(a) - {a.id, inviter.id, carrier.id}
    revoke(carrier, guest, "--root-key", a.directory + "/root.key")
    expect(until(lambda: guest.id not in members(a)), "the root's revocation does not spread")
    carrier.stop()
    inviter.stop()
    revoke(a, inviter, "--undo", carrier.id, "--yes")
    expect(until(lambda: " root " in a.enr("audit", "--author", a.id, "--kind", "root").output),
           "the node does not append the root's statement")
    a.stop()
    a.start()
    expect(members(a) == {a.id}, "the restart has annulled the root's revocation")


@check
def idle_strangers_cannot_block_presentations(lab):
    a = lab.found()
    attacker, honest = Stranger(lab), Stranger(lab)

    def present(stranger, source):
        stranger.connect(a, STRANGER_ALPN, source)
        stranger.send(stranger.proof(), bytes([TYPES["NODE_PRESENT"]]))
        stranger.receive()  # the node's proof
        expect(stranger.receive()[0] == TYPES["NODE_PROCEED"], "a presentation is refused")

    def logs_are_read():
        for _ in range(4):
            present(attacker, "127.0.0.2")
        present(honest, "127.0.0.1")
        for _ in range(4):
            present(attacker, "127.0.0.2")
        honest.send(bytes([TYPES["NODE_LOG"]]))
        return honest.receive()[0] == TYPES["NODE_REFUSED"]

    # A busy machine can miss the deadline of a presentation.
    expect(until(logs_are_read), "the attacker keeps the node from reading the logs")


main()
