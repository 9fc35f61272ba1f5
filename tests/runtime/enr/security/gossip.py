# RUN
# CHECKS: 5
# SIMULATED
# NEEDS: enr:node
"""A member gossips about other nodes and about invented nodes."""
import json
import struct
import time

from lab import check, expect, main, until
from security.peer import Member, Refused, varint


def announcement(node_id, sign, incarnation, healthy=True):
    """Returns an update in the name of `node_id`. sign(update) returns the signature's bytes."""
    fields = {"node": node_id, "incarnation": incarnation, "term": 0, "role": "Leaf",
              "health_passing": healthy}
    fields["signature"] = struct.unpack("<8Q", bytes(sign({"Announced": fields})))
    return {"Announced": fields}


def signer(member):
    return lambda update: member.sign("ANNOUNCEMENT", member.pack("mesh.messages.Update", update))


def gossip(member, node, *updates):
    member.send_frame(node, "mesh", {"Gossip": {"updates": updates}})


def next_incarnation():
    """Returns a number above every node's incarnation, which starts at the node's clock."""
    return int(time.time() * 1000) + 30_000


@check
def only_a_node_itself_can_announce_that_it_is_drained(lab):
    *voters, victim = nodes = lab.network(4)
    member = Member.join(lab, nodes)
    expect(until(lambda: voters[0].buy(victim.id) == "paid"), "the victim cannot be paid")
    for _ in range(5):
        forged = announcement(victim.id, signer(member), next_incarnation(), healthy=False)
        with Refused(voters, "bad_signature"):
            for voter in voters:
                gossip(member, voter, forged)
        result = voters[0].buy(victim.id)
        expect(result != "payee_draining", "a purchase from the victim is refused")

    # The control: the same update is accepted from the node that it describes.
    member.mute("mesh")
    gossip(member, voters[0], announcement(member.id, signer(member), next_incarnation(), False))
    member.flush(voters[0])
    result = voters[0].buy(member.id)
    expect(result == "payee_draining", f"a purchase from the drained test peer ends with {result}")


@check
def a_guest_cannot_send_certificates_of_voters(lab):
    """It may have stolen the keys that the voters have since replaced."""
    a = lab.found()
    guest = Member.join(lab, [a], rights=("--guest",))
    with Refused([a], "unauthorized"):
        guest.send_frame(a, "mesh", {"Voters": {"certificates": []}})


@check
def a_signature_for_a_local_program_is_no_announcement(lab):
    """The attacker can call /v1/sign on the victim, and tries to imitate the signed bytes."""
    a = lab.found()
    victim = lab.member(a)
    member = Member.join(lab, [a, victim])
    purpose = b"enr: member announcement"
    for prefix in (b"", purpose, bytes([len(purpose)]) + purpose):
        def sign(update):
            data = prefix + member.network + member.pack("mesh.messages.Update", update)
            return bytes.fromhex(victim.post("/v1/sign", data)["signature"])

        with Refused([a], "bad_signature"):
            gossip(member, a, announcement(victim.id, sign, next_incarnation(), healthy=False))
    expect(until(lambda: a.buy(victim.id) == "paid"), "the victim cannot be paid")


@check
def gossip_about_nodes_that_nobody_has_admitted_is_dropped(lab):
    a = lab.found()
    b = lab.member(a)
    member = Member.join(lab, [a, b])
    for invented in ("nobody\x1b[2J", "deadbeef" * 4):
        fields = {"node": invented, "incarnation": 1, "dead": False, "by": member.id}
        proof = member.sign("ACCUSATION", member.pack("mesh.messages.Update", {"Accused": fields}))
        accusation = {"Accused": {**fields, "signature": struct.unpack("<8Q", bytes(proof))}}
        for node in (a, b):
            gossip(member, node, announcement(invented, signer(member), 1), accusation)
            member.flush(node)

    member.listen()
    for node in (a, b):
        shown = node.enr("gates").output + node.enr("members").output + json.dumps(node.status())
        expect("nobody" not in shown and "deadbeef" not in shown, f"a node shows: {shown[:500]}")
        member.send_frame(node, "mesh", {"Ping": {"nonce": 424242, "updates": []}})
        frames = []
        expect(until(lambda: frames.extend(member.take_frames("mesh")) or "424242" in str(frames)),
               "a ping is not acknowledged")
        expect("nobody" not in str(frames) and "deadbeef" not in str(frames), "the gossip spreads")


@check
def a_frame_with_40000_updates_is_refused(lab):
    a = lab.found()
    member = Member.join(lab, [a])
    tag = member.pack_message("mesh", {"Gossip": {"updates": []}})[:1]
    template = member.pack("mesh.messages.Update", announcement("?" * 32, lambda _: bytes(64), 1))
    updates = [template.replace(b"?" * 32, b"%032x" % i) for i in range(40_000)]
    with Refused([a], "too_large", 2):
        for count in (40_000, 10_000):
            member.send_frame(a, "mesh", tag + varint(count) + b"".join(updates[:count]))
    expect(until(lambda: a.pay(member.id) == "paid"), "the node does not pay")


main()
