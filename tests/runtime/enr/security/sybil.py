# RUN
# CHECKS: 3
# SIMULATED
# LONG
# NEEDS: enr:node
"""One member invites several nodes of its own, which must not count in any majority."""
import struct

from lab import check, expect, main, until
from security.peer import Member


def send_wrong_time(liars, nodes):
    """Returns after each node has compared the clocks, which it does once per second."""
    for liar in liars:
        for node in nodes:
            liar.send(node, "CLOCK", struct.pack("<QI", 1, 0))
            liar.flush(node)
    for node in nodes:
        node.let_run(1.5)


@check
def the_invitees_of_a_member_cannot_outvote_the_clocks(lab):
    """Four of the six peers of each honest node send a wrong time."""
    honest = lab.network()
    liars = [Member.join(lab, honest, rights=["--may-invite"])]
    liars += [Member.join(lab, honest, inviter=liars[0].node) for _ in range(3)]
    send_wrong_time(liars, honest)
    expect(not any("clock.skewed" in node.log() for node in honest), "a node doubts its clock")
    expect(until(lambda: honest[0].buy(honest[1].id) == "paid"), "a purchase is refused")


@check
def a_majority_with_the_right_to_vote_does_outvote_a_clock(lab):
    """The control for the previous check."""
    a = lab.found()
    liars = [Member.join(lab, [a]) for _ in range(2)]
    expect(until(lambda: send_wrong_time(liars, [a]) or "clock.skewed" in a.log()),
           "the wrong times have no effect")


@check
def the_invitees_of_a_member_do_not_become_voters(lab):
    """The group has room for a third voter, and the invitees declare the highest reputation. The
    place must go to a node that joins after them, with the founder's invitation."""
    a, b = lab.network(2, rights=["--may-invite"])
    invitees = [lab.member(b, "\n[credits]\ninitial_reputation = 1.0\n") for _ in range(3)]
    expect(until(lambda: all(a.accepts(node) and b.accepts(node) for node in invitees)),
           "the invitees are not accepted")
    a.let_run(6)
    voters = sorted([a.id, b.id, lab.member(a).id])
    expect(until(lambda: sorted(a.state()["voters"]) == voters and a.state()["nexus"] in voters),
           lambda: f"the voters are {a.state()['voters']}")
    expect(not any(f"Node {a.peer(node.id)['name']} is the leader" in a.log() for node in invitees),
           "an invitee has led")
    expect(not any(node.status()["is_voter"] for node in invitees), "an invitee is a voter")


main()
