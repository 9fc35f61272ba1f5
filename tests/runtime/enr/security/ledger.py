# RUN
# CHECKS: 8
# SIMULATED
# BUILD: both
# LONG
# NEEDS: enr:node
"""A member that is no voter claims to lead the region, or abuses the ledger's requests."""
import concurrent.futures

from lab import SANITIZED, check, expect, leader, main, until
from security.peer import Member, Refused, sized, varint


def request(member, number, payments):
    """Returns an unsigned Request message that pays the (node, credits) pairs."""
    entries = [{"to": node_id, "amount": {"amount": credits}} for node_id, credits in payments]
    return {"Request": {"request": {"by": member.id, "number": number, "settled": 0, "region": 0,
                                    "authority": {"Owner": member.id},
                                    "command": {"PayAll": [member.id, entries]}}}}


def claim_leadership(member, node, voters):
    """Sends certificates that name the member as the nexus: as the only voter of the next epoch,
    and with its own signature in the name of the real voters."""
    ids = sorted(voter.id for voter in voters)
    for epoch in range(1, 5):
        for claimed, signers in (([member.id], [member.id]), (sorted(ids + [member.id]), ids)):
            claim = {"region": 0, "epoch": epoch, "voters": claimed, "term": 2**62,
                     "nexus": member.id}
            endorsement = {"Endorsement": {"claim": claim, "proof": []}}
            proof = member.sign("VOTERS", member.pack_message("mesh", endorsement))
            certificate = {"claim": claim,
                           "signatures": [{"by": signer, "proof": proof} for signer in signers]}
            member.send_frame(node, "mesh", {"Voters": {"certificates": [certificate]}})
    member.flush(node)


@check
def the_legitimate_messages_of_the_test_peer_are_accepted(lab):
    """The control for all checks with the test peer. It joins as a guest, so that the founder
    remains the nexus."""
    a = lab.found()
    member = Member.join(lab, [a], rights=["--guest"])
    expect(until(lambda: a.pay(member.id, 1000) == "paid"), "the test peer cannot be paid")
    member.listen()
    before = a.metric("messages_refused_total")

    message = request(member, 2**63 + 1, [(a.id, 500)])
    message["Request"]["request"]["proof"] = member.sign("REQUEST",
                                                         member.pack_message("ledger", message))
    member.send_frame(a, "ledger", message)
    expect(until(lambda: a.balances()[member.id] <= 500), "a signed request has no effect")
    expect(until(lambda: any("Reply" in reply for _, reply in member.take_frames("ledger"))),
           "the test peer receives no reply")

    member.send_datagram(a, "mesh", {"Ping": {"nonce": 424242, "updates": []}})
    expect(until(lambda: any(reply.get("Ack", {}).get("nonce") == 424242
                             for _, reply in member.take_frames("mesh"))),
           "a ping in a datagram is not acknowledged")
    expect(a.metric("messages_refused_total") == before, "a legitimate message was refused")


@check
def a_leaf_cannot_name_the_voters(lab):
    voters = lab.network()
    member = Member.join(lab, voters)
    with Refused(voters, "bad_signature"):
        for voter in voters * 2:
            claim_leadership(member, voter, voters)
    for voter in voters:
        status = voter.status()
        expect(status["is_voter"] and member.id not in status["node"]["voters"],
               f"a voter now has the voters {status['node']['voters']}")
    expect(until(lambda: voters[0].pay(voters[1].id) == "paid"), "the region does not pay")


@check
def a_leaf_cannot_confirm_a_payment(lab):
    """The voters are down, so any confirmation is false. The payment has an idempotency key, which
    lets the test peer forge a reply without having seen the request."""
    *voters, payer = lab.network(4)
    member = Member.join(lab, voters + [payer])
    for voter in voters:
        voter.kill()
    with Refused([payer], "bad_signature"):
        claim_leadership(member, payer, voters)
    expect(payer.state()["nexus"] != member.id, "the payer takes the test peer for the nexus")

    reply = {"Reply": {"number": 7, "outcome": {"Recorded": {"Paid": {"amount": 500}}}}}
    with Refused([payer], "invalid"), concurrent.futures.ThreadPoolExecutor() as pool:
        payment = pool.submit(payer.post, "/v1/payments", f"{voters[1].id} 500\n")
        while not concurrent.futures.wait([payment], 0.2).done:
            member.send_frame(payer, "ledger", reply)
        expect(payment.result().get("status") != "paid", "the payer reports the payment as paid")


@check
def requests_without_a_signature_are_not_written(lab):
    voters = lab.network()
    member, nexus = Member.join(lab, voters), leader(voters)
    before = [voter.status()["log"]["bytes"] for voter in voters]
    for reason, count in (("too_large", 26_000), ("bad_signature", 900)):
        with Refused([nexus], reason, 10):
            for number in range(1, 11):
                member.send_frame(nexus, "ledger", request(member, number, [(nexus.id, 1)] * count))
    expect(until(lambda: voters[0].pay(voters[1].id) == "paid"), "the region does not pay")
    growth = [voter.status()["log"]["bytes"] - size for voter, size in zip(voters, before)]
    expect(max(growth) < 30_000, f"the logs have grown by {growth} bytes")


@check
def a_member_cannot_make_local_calls_on_another_node(lab):
    a = lab.found()
    member = Member.join(lab, [a])
    call = member.pack("economy.calls.EconomyCall", {"PayOut": {
        "request": 1, "key": None, "payments": [{"to": member.id, "amount": {"amount": 500}}]}})
    for sender in (member.id, a.id):
        with Refused([a], None):
            member.send_frame(a, "economy", call, sender)
    expect(until(lambda: a.pay(member.id, 100) == "paid"), "the node does not pay")
    expect(until(lambda: 0 < a.balances()[member.id] <= 100), f"balances: {a.balances()}")


@check
def a_huge_frame_is_refused_before_it_is_unpacked(lab):
    """Unpacked, the 16 MB of this message would take hundreds of megabytes."""
    a = lab.found()
    member = Member.join(lab, [a])
    tag = member.pack_message("mesh", {"Voters": {"certificates": []}})[:1]
    before = a.megabytes()
    with Refused([a], "too_large"):
        member.send_frame(a, "mesh", tag + varint(8_000_000) + sized(b"x") * 8_000_000 + varint(0))
    expect(SANITIZED or a.megabytes() - before < 64, f"{a.megabytes() - before} MB more memory")


@check
def a_payee_id_of_more_than_32_bytes_is_refused(lab):
    a = lab.found()
    member = Member.join(lab, [a], rights=["--guest"])
    packed = member.pack_message("ledger", request(member, 1, [("x" * 32, 1)]))
    with Refused([a], "malformed"):
        member.send_frame(a, "ledger", packed.replace(sized(b"x" * 32), sized(b"x" * 33)))


@check
def a_marker_file_does_not_make_a_founder(lab):
    a = lab.found()
    b = lab.join(a, start=False)
    b.write("founding", "")
    expect(b.start(), "the node does not start")
    expect("raft.not_founder" in b.log(), "the node does not report the marker")
    expect(until(lambda: a.pay(b.id, 100) == "paid"), "the node does not use the founder's ledger")


main()
