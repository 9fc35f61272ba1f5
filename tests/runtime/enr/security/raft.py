# RUN
# CHECKS: 5
# SIMULATED
# LONG
# NEEDS: enr:node
"""Hostile Raft messages, and the revocation of a voter."""
from lab import check, expect, leader, main, until
from security.peer import Member, Refused, sized, varint

SNAPSHOT, HEARTBEAT = 4, 5
MAX_TERM = 2**60 - 1


def raft_id(member, node):
    return int(member.command(f"raft_id {node.id}"))


def send_raft(member, node, kind, term, rest=b""):
    """Sends a message in the format of base/consensus/src/codec.rs to region 0's group."""
    version, flags, group = 1, 0, 1
    numbers = [group, raft_id(member, node), term, 0, 0, 0, 0, 0]
    member.send(node, "RAFT", bytes([version, kind, flags]) + b"".join(map(varint, numbers)) + rest)


def send_snapshot(member, node, voters, ledger, term=100):
    ids = sorted(raft_id(member, voter) for voter in voters)
    members = varint(len(ids)) + b"".join(map(varint, ids)) + bytes(3)
    send_raft(member, node, SNAPSHOT, term, varint(10**6) + varint(term) + members + sized(ledger))


def ledger_owned_by(lab, owner):
    """Returns the ledger of another network, with `owner` in the place of its founder."""
    founder = Member(lab.found(start=False))
    ledger = expect(until(lambda: founder.command("snapshot")), "the founder has no ledger")
    founder.node.stop()
    return ledger.replace(founder.id.encode(), owner.id.encode())


def restart(nodes):
    for node in nodes:
        node.stop()
    for node in nodes:
        expect(node.start(), "a voter does not restart")


def expect_payment(payer, payee):
    expect(until(lambda: payer.pay(payee.id) == "paid"), "the region does not pay")


@check
def a_leaf_cannot_replace_the_ledger(lab):
    voters = lab.network()
    member = Member.join(lab, voters)
    ledger = ledger_owned_by(lab, member)
    with Refused(voters, "unauthorized"):
        for voter in voters:
            send_snapshot(member, voter, voters, ledger)
    restart(voters)
    expect_payment(voters[0], voters[1])
    for voter in voters:
        balances = expect(until(voter.balances), "a voter has no ledger")
        expect(not balances.get(member.id) and balances.get(voters[0].id), f"balances: {balances}")
        expect(voter.enr("log", "verify").returncode == 0, "enr admin log verify fails")


@check
def a_malformed_snapshot_from_a_leaf_ends_no_node(lab):
    voters = lab.network()
    member = Member.join(lab, voters)
    with Refused(voters, "unauthorized"):
        for voter in voters:
            send_snapshot(member, voter, voters, b"x")
    expect_payment(voters[0], voters[1])
    expect(all(voter.runs() for voter in voters), "a voter has exited")


@check
def the_maximum_term_from_a_leaf_does_not_stop_the_region(lab):
    voters = lab.network()
    member = Member.join(lab, voters)
    with Refused(voters, "unauthorized"):
        for voter in voters:
            send_raft(member, voter, HEARTBEAT, MAX_TERM)
    expect_payment(voters[0], voters[1])
    expect(voters[0].enr("revoke", member.id).returncode == 0, "enr admin revoke fails")
    restart(voters)
    expect_payment(voters[0], voters[1])


@check
def a_voter_is_heard_but_can_neither_end_nor_stop_the_others(lab):
    """The first part is the control for the other checks: it shows that a voter understands the
    messages of this script."""
    honest = lab.network(2)
    member = Member.join(lab, honest)
    voters = honest + [member.node]
    expect(until(lambda: all(len(node.state()["voters"]) == 3 for node in voters)),
           "the test peer does not become a voter")
    term = leader(voters).state()["term"] + 50
    send_raft(member, honest[0], HEARTBEAT, term)
    expect(until(lambda: honest[0].state()["term"] >= term), "a voter's heartbeat is ignored")

    for node in honest:
        send_snapshot(member, node, voters, b"x", term + 50)
        send_raft(member, node, HEARTBEAT, MAX_TERM)
        member.flush(node)
    expect(honest[0].enr("revoke", member.id).returncode == 0, "enr admin revoke fails")
    expect_payment(honest[0], honest[1])
    expect(all(node.runs() for node in honest), "a voter has exited")


@check
def one_of_two_voters_continues_when_the_other_is_revoked(lab):
    """A node that joins afterwards must be able to verify that change of voters."""
    a, b, c = lab.network()
    expect(c.enr("drain").succeeds() and until(lambda: a.has_voters(2) and b.has_voters(2)), "the third node votes")
    expect_payment(a, b)
    b.kill()
    expect(a.enr("revoke", b.id).returncode == 0, "enr admin revoke fails")
    expect(until(lambda: a.state()["voters"] == [a.id] and a.state()["nexus"] == a.id),
           "the remaining voter does not continue")
    restart([a])
    new = lab.join(a)
    expect(c.enr("drain", "off").succeeds() and until(lambda: new.status()["is_voter"]),
           "a new node does not become a voter")
    expect_payment(a, new)


main()
