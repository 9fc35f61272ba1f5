# RUN
# CHECKS: 7
# SIMULATED
# LONG
# NEEDS: enr:node
"""Admins and voters revoke each other after a theft, and the root key settles the dispute."""
import os
import pathlib
import shutil

from lab import check, expect, main, until
from security.members import await_links, await_payment, await_revoked, fails, succeeds


def remove_root_key(founder):
    """Moves the root key to where 'enr admin revoke' does not find it, and returns the new path."""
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


def deliver_logs(source, target):
    """An unmodified node does not contact a node that it has voted out, but an attacker would."""
    backup = source.directory + ".backup"
    succeeds(source.enr("backup", backup))
    target.stop()
    for log in pathlib.Path(backup, "logs").glob("*.shared"):
        if not log.name.startswith(target.id):
            copy = pathlib.Path(target.directory, "logs", log.name)
            shutil.rmtree(copy, ignore_errors=True)
            log.rename(copy)
    expect(target.start(), "the node does not start")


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
    await_revoked(a, c)
    deliver_logs(c, a)
    expect(until(lambda: a.peer(a.id)["revoked"]), "the votes have no effect")
    succeeds(a.enr(*command, root))
    await_revoked(b, a)
    await_revoked(c, a)
    await_links(a, lab.member(a))


def pass_vote(thief, other):
    """Of two machines, only one votes. If the thief kept that vote, the others would have to recover."""
    succeeds(thief.enr("vote", other.id))
    expect(until(lambda: other.state()["voters"] == [other.id]), "a voter stays")


def steal_founder(lab):
    """Returns three voters, of which the founder has revoked the other two and then stopped."""
    a, b, c = lab.network()
    remove_root_key(a)
    succeeds(a.enr("revoke", b.id))
    await_revoked(b, c)
    pass_vote(a, c)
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
    a, b, c = lab.network(rights=["--may-invite"])
    invitation = b.invite()
    succeeds(a.enr("revoke", b.id))
    await_revoked(b, c)
    pass_vote(a, c)
    a.stop()
    expect(until(lambda: "no longer a member" in b.enr("status").stdout), "enr status is silent")
    fails(b.enr("doctor"), "no longer a member")
    fails(b.enr("invite"), "no longer a member")
    fails(lab.join(b, invitation=invitation).joined, "no longer a member")
    succeeds(b.enr("revoke", a.id))
    advice = succeeds(c.enr("revoke", a.id)).splitlines()[-1].split()
    expect(advice[:3] == ["enr", "admin", "revoke"], "the vote does not say how to undo the revocation")
    succeeds(c.enr(*advice[1:]))
    await_revoked(a, b, c)
    await_links(b, c)
    expect(until(lambda: not b.status()["findings"]), f"a warning stays: {b.status()['findings']}")


@check
def a_voter_that_was_offline_during_the_theft_finds_the_new_leader(lab):
    """It still has its replica, and the chain of voters passes through the thief alone."""
    a, b, c = lab.network()
    root = remove_root_key(a)
    b.stop()
    succeeds(a.enr("revoke", b.id))
    expect(until(lambda: a.has_voters(1)), "the revoked node stays a voter")
    pass_vote(a, c)
    a.stop()
    succeeds(c.enr("revoke", a.id, "--root-key", root, "--undo", b.id))
    c.stop()
    expect(b.start(), "the node does not start")
    succeeds(b.enr("revoke", a.id, "--root-key", root))
    expect(c.start(), "the node does not start")
    expect(until(lambda: b.state()["nexus"] == c.id), "the former voter finds no leader")
    await_payment(b, c)


@check
def the_root_repairs_a_cutoff_that_was_too_early(lab):
    a, b, c = lab.network()
    revoke = ("revoke", a.id, "--root-key", os.path.join(a.directory, "root.key"))
    a.stop()
    fails(b.enr(*revoke, "--undo", b.id), "without --undo")
    fails(c.enr(*revoke, "--undo", b.id), "own admission")
    output = succeeds(b.enr(*revoke, "--undo", c.id, "--yes"))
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
    # `enr invite` reads the roster from the disk, which follows the status by one sync.
    expect(until(lambda: b.enr("invite", "--token").succeeds()), "the new admin cannot invite")
    d = lab.member(b)
    expect("vote" in d.peer(d.id)["rights"], "the new admin cannot grant vote")
    # The chain of voters starts at the revoked founder, so the new node must poll the members.
    expect(until(lambda: d.status()["is_voter"]), "the new node does not become a voter")
    await_payment(b, d)


main()
