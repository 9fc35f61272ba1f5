# RUN
# CHECKS: 10
# SIMULATED
# LONG
# NEEDS: enr:node
"""Admission, revocation and key rotation, through the commands that a user runs."""
import json
import os
import shutil

from lab import Node, check, enr, expect, main, until
from security.members import await_links, await_payment, await_revoked, fails, succeeds


@check
def a_new_key_keeps_the_id_the_rights_and_the_credits(lab):
    a, b, c = lab.network()
    unused, old_key, balances = a.invite(), a.read("node.key"), a.balances()
    c.rekey()
    a.rekey()
    expect(a.read("node.key") != old_key and a.status()["id"] == a.id, "the key or id is wrong")
    await_links(a, b, c)
    expect(until(lambda: a.balances() == balances), "the credits have moved")
    await_payment(c, b)
    expect(lab.join(a, invitation=unused).joined.returncode, "an invitation outlives its key")
    d = lab.member(a)
    await_links(b, d)
    d.rekey()  # it has no credits
    await_links(b, d)
    succeeds(a.enr("revoke", c.id))
    await_revoked(c, a, b, d)
    await_payment(a, b)


@check
def a_replaced_key_revokes_nobody(lab):
    a, b, c = lab.network()
    thief = Node(lab)
    a.stop()
    shutil.copytree(a.directory, thief.directory, ignore=shutil.ignore_patterns("enr.sock"))
    settings = a.read("enr.toml").decode()
    thief.write("enr.toml", settings.replace(f":{a.port}", f":{thief.port}")
                .replace(f":{a.http}", f":{thief.http}"))
    a.start()
    a.rekey()
    await_links(a, b, c)
    expect(thief.start(), "the copy does not start")
    succeeds(thief.enr("revoke", c.id))
    expect(until(lambda: "does not accept this node" in thief.log()), "the copy is not refused")
    expect(not any(peer["revoked"] for node in (a, b, c) for peer in node.status()["peers"]),
           "the old key has revoked a node")
    await_payment(b, c)


@check
def members_invite_within_their_rights(lab):
    a = lab.found(options=("--name", "laptop"))
    b = lab.member(a, options=("--name", "nas"), rights=["--may-invite"])
    c = lab.member(b, rights=["--may-invite"])
    guest = lab.member(c, rights=("--guest",))
    await_links(a, b, c, guest)
    rights = [a.peer(node.id)["rights"] for node in (a, b, c, guest)]
    expect(rights == [["admin", "invite", "vote", "member", "serve"], ["invite", "vote", "member", "serve"],
                      ["invite", "member", "serve"], []], rights)
    expect(guest.enr("invite").returncode and b.enr("invite", "--admin").returncode,
           "a node grants more than it may")
    expect(guest.enr("revoke", c.id).returncode and c.enr("revoke", "nas").returncode,
           "a node revokes more than it may")
    names = {peer["name"] for peer in a.status()["peers"]}
    expect(len(names) == 4 and "nas" in succeeds(a.enr("members")), names)
    expect(until(lambda: a.pay("nas") == "paid"), "a name is not accepted")
    invitation = a.invite()
    failed = lab.join(a, invitation=invitation, options=("--name", "nas"))
    expect("another node is named" in failed.joined.output, failed.joined.output)
    succeeds(enr("join", *invitation, *failed.options(), "--no-start"))
    expect("was used already" in lab.join(a, invitation=invitation).joined.output,
           "a token works twice")


@check
def a_revocation_can_keep_the_invitees(lab):
    a = lab.found()
    b = lab.member(a, rights=["--may-invite"])
    c = lab.member(b, rights=["--may-invite"])
    d = lab.member(c)
    await_links(a, b, c, d)
    unused = b.invite()
    succeeds(a.enr("revoke", b.id, "--keep-invitees"))
    await_revoked(b, a, c, d)
    late = lab.join(b, invitation=unused)
    expect(not late.runs() or until(lambda: "does not accept this node" in late.log()),
           "the late invitee is not refused")
    for node in (a, c, d):  # one after the other, as for an upgrade
        node.stop()
        node.start()
    await_links(a, c, d)
    members = sorted(peer["id"] for peer in a.status()["peers"] if not peer["revoked"])
    expect(members == sorted([a.id, c.id, d.id]), members)
    succeeds(a.enr("revoke", c.id, "--yes"))
    await_revoked(d, a)


@check
def the_quota_limits_a_member(lab):
    a = lab.found()
    b = lab.member(a, rights=["--may-invite"])
    scratch, joined = Node(lab), 0
    while joined <= 20 and not b.enr("invite").returncode:
        succeeds(enr("join", *b.invite(), *scratch.options(), "--no-start"))
        shutil.rmtree(scratch.directory)
        joined += 1
    expect(joined == 20, f"the member has admitted {joined} nodes")
    expect(until(lambda: len(a.status()["peers"]) == 22), "the certificates do not spread")
    succeeds(a.enr("revoke", b.id, "--yes"))
    await_links(a, lab.member(a))


@check
def a_node_presents_a_certificate_that_its_peers_have_not_seen(lab):
    a = lab.found()
    b = lab.member(a, rights=["--may-invite"])
    await_links(a, b)
    a.stop()
    c = lab.join(b, start=False)
    b.stop()
    a.start()
    c.start()
    await_links(a, c)


@check
def an_unlisted_id_can_be_revoked(lab):
    a = lab.found()
    b = lab.member(a)
    expect("does not list" in b.enr("revoke", "1" * 32).output, "a voter revokes an unlisted id")
    succeeds(a.enr("revoke", "1" * 32))
    succeeds(b.enr("revoke", "2" * 32, "--root-key", os.path.join(a.directory, "root.key")))


@check
def a_voter_leaves(lab):
    a, b, c = lab.network()
    fails(a.enr("leave"), "last admin")
    expect(until(lambda: "Paid" in a.enr("pay", c.id, "50").output), "the voter is not paid")
    fails(c.enr("leave"), "credits would be lost")
    result = c.enr("leave", "--force", "--json")
    succeeds(result)
    expect(json.loads(result.stdout)["membership"] == "left", "wrong response")
    expect(until(lambda: not c.runs()), "the node keeps running")
    await_revoked(c, a, b)
    await_payment(a, b)
    expect(not c.start(), "the node starts again")
    fails(enr("join", *a.invite(), "--data-dir", c.directory), "no longer a member")
    d = lab.member(a)
    await_payment(a, d)
    expect(c.id[:8] not in succeeds(d.enr("gates")), "a former member has a gate")
    expect(f"{d.peer(c.id)['name']} is dead" not in d.log(), "a former member is logged as dead")


@check
def a_guest_leaves_unless_it_has_credits(lab):
    a = lab.found()
    poor, rich = (lab.member(a, rights=("--guest",)) for _ in range(2))
    await_payment(a, rich)
    succeeds(a.enr("pay", rich.id, "20"))
    expect(until(lambda: "25 credits would be lost" in rich.enr("leave").output), "no refusal")
    expect(until(lambda: poor.state()["nexus"]), "the guest does not learn the nexus")
    succeeds(poor.enr("leave"))
    await_revoked(poor, a)


@check
def the_only_node_cannot_leave(lab):
    fails(lab.found().enr("leave", "--force"), "only node")


main()
