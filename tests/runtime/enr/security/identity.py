"""Admission, revocation and key rotation, through the commands that a user runs."""
import json
import os
import shutil

from lab import Node, check, enr, expect, main, until


def succeeds(result):
    expect(result.returncode == 0, result.output)
    return result.output


def fails(result, message):
    expect(result.returncode != 0 and message in result.output, result.output)


def await_revoked(victim, *observers):
    expect(until(lambda: all(node.peer(victim.id)["revoked"] for node in observers)),
           "the revocation does not spread")


def await_links(*nodes):
    expect(until(lambda: all(a.accepts(b) for a in nodes for b in nodes)),
           "the nodes do not all connect")


def await_payment(payer, payee):
    expect(until(lambda: payer.pay(payee.id) == "paid"), "a payment fails")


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
    b = lab.member(a, options=("--name", "nas"))
    c = lab.member(b)
    guest = lab.member(c, rights=("--guest",))
    await_links(a, b, c, guest)
    rights = [a.peer(node.id)["rights"] for node in (a, b, c, guest)]
    expect(rights == [["admin", "invite", "vote"], ["invite", "vote"], ["invite"], []], rights)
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
def invitees_stay_unless_they_are_revoked_too(lab):
    a = lab.found()
    b = lab.member(a)
    c = lab.member(b)
    d = lab.member(c)
    await_links(a, b, c, d)
    unused = b.invite()
    succeeds(a.enr("revoke", b.id))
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
    succeeds(a.enr("revoke", c.id, "--with-invitees"))
    await_revoked(d, a)


@check
def the_quota_limits_a_member(lab):
    a = lab.found()
    b = lab.member(a)
    scratch, joined = Node(lab), 0
    while joined <= 20 and not b.enr("invite").returncode:
        succeeds(enr("join", *b.invite(), *scratch.options(), "--no-start"))
        shutil.rmtree(scratch.directory)
        joined += 1
    expect(joined == 20, f"the member has admitted {joined} nodes")
    expect(until(lambda: len(a.status()["peers"]) == 22), "the certificates do not spread")
    succeeds(a.enr("revoke", b.id, "--with-invitees"))
    await_links(a, lab.member(a))


@check
def a_node_presents_a_certificate_that_its_peers_have_not_seen(lab):
    a = lab.found()
    b = lab.member(a)
    await_links(a, b)
    a.stop()
    c = lab.join(b, start=False)
    b.stop()
    a.start()
    c.start()
    await_links(a, c)


def remove_root_key(founder):
    """Moves the root key to where 'enr revoke' does not find it, and returns the new path."""
    path = os.path.join(founder.directory, "offline.key")
    os.rename(os.path.join(founder.directory, "root.key"), path)
    return path


def revoke_two_voters(a, b, c):
    """The founder `a` revokes the voters, which then vote against it. Returns what `a` printed."""
    succeeds(a.enr("revoke", b.id))
    await_revoked(b, c)
    output = succeeds(a.enr("revoke", c.id))
    succeeds(b.enr("revoke", a.id))
    succeeds(c.enr("revoke", a.id, "--undo", b.id))
    return output


@check
def revoked_voters_cannot_vote_out_an_admin_that_has_the_root_key(lab):
    a, b, c = lab.network()
    output = revoke_two_voters(a, b, c)
    expect("are final" in output, output)
    await_links(a, lab.member(a))
    expect(not a.peer(a.id)["revoked"], "the admin is voted out")


@check
def one_root_command_undoes_the_votes_of_revoked_voters(lab):
    a, b, c = lab.network()
    root = remove_root_key(a)
    output = revoke_two_voters(a, b, c)
    command = ("revoke", f"{b.id},{c.id}", "--root-key")
    expect(" ".join(command) in output, output)
    expect(until(lambda: a.peer(a.id)["revoked"]), "the votes do not arrive")
    succeeds(a.enr(*command, root))
    await_revoked(b, a)
    await_revoked(c, a)
    await_links(a, lab.member(a))


def steal_founder(lab):
    """Returns three voters, of which the founder has revoked the other two and then stopped."""
    a, b, c = lab.network()
    remove_root_key(a)
    succeeds(a.enr("revoke", b.id))
    await_revoked(b, c)
    # A change of the Raft group that is interrupted halfway would need the founder to complete it.
    expect(until(lambda: sorted(c.state()["voters"]) == sorted([a.id, c.id])), "a voter stays")
    await_payment(c, a)
    succeeds(a.enr("revoke", c.id))
    a.stop()
    return a, b, c


@check
def the_voters_undo_a_theft(lab):
    a, b, c = steal_founder(lab)
    for node in (b, c):
        succeeds(node.enr("revoke", a.id, *(("--undo", b.id) if node is c else ())))
    await_revoked(a, b, c)
    await_links(b, c)
    await_payment(b, c)


@check
def a_revoked_voter_knows_it_and_helps_to_undo_the_theft(lab):
    a, b, c = lab.network()
    invitation = b.invite()
    succeeds(a.enr("revoke", b.id))
    await_revoked(b, c)
    a.stop()
    expect(until(lambda: "no longer a member" in b.enr("status").stdout), "enr status is silent")
    fails(b.enr("doctor"), "no longer a member")
    fails(b.enr("invite"), "no longer a member")
    fails(lab.join(b, invitation=invitation).joined, "no longer a member")
    succeeds(b.enr("revoke", a.id))
    advice = succeeds(c.enr("revoke", a.id)).splitlines()[-1].split()
    expect(advice[:2] == ["enr", "revoke"], "the vote does not say how to undo the revocation")
    succeeds(c.enr(*advice[1:]))
    await_revoked(a, b, c)
    await_links(b, c)
    expect(not b.status()["findings"], "the warning stays")


@check
def the_root_repairs_a_cutoff_that_was_too_early(lab):
    a, b, c = lab.network()
    revoke = ("revoke", a.id, "--root-key", os.path.join(a.directory, "root.key"))
    a.stop()
    fails(b.enr(*revoke, "--undo", b.id), "without --undo")
    fails(c.enr(*revoke, "--undo", b.id), "own admission")
    output = succeeds(b.enr(*revoke, "--undo", c.id))
    expect("which it admitted: " + b.peer(c.id)["name"] in output, output)
    await_revoked(c, b)
    succeeds(b.enr(*revoke))
    await_links(b, c)


@check
def the_root_undoes_a_theft_and_appoints_an_admin(lab):
    a, b, c = steal_founder(lab)
    root = os.path.join(a.directory, "offline.key")
    expect(c.enr("revoke", a.id, "--root-key", os.path.join(c.directory, "node.key")).returncode,
           "a node key is accepted as the root key")
    succeeds(c.enr("revoke", a.id, "--root-key", root, "--undo", b.id))
    await_revoked(a, b, c)
    await_links(b, c)
    await_payment(b, c)
    succeeds(c.enr("promote", b.id, "--root-key", root))
    expect(until(lambda: "admin" in b.peer(b.id)["rights"]), "the promotion does not spread")
    d = lab.member(b)
    expect("vote" in d.peer(d.id)["rights"], "the new admin cannot grant vote")
    # The chain of voters starts at the revoked founder, so the new node must poll the members.
    expect(until(lambda: d.status()["is_voter"]), "the new node does not become a voter")
    await_payment(b, d)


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
    expect(until(lambda: "5 credits would be lost" in rich.enr("leave").output), "no refusal")
    expect(until(lambda: poor.state()["nexus"]), "the guest does not learn the nexus")
    succeeds(poor.enr("leave"))
    await_revoked(poor, a)


@check
def the_only_node_cannot_leave(lab):
    fails(lab.found().enr("leave", "--force"), "only node")


main()
