# RUN
# CHECKS: 3
# SIMULATED
# SLOW
# NEEDS: enr:node
"""A thief fills the shared log of a stolen node."""
import glob

from lab import check, expect, main, until
from security.peer import Member


def stored_sizes(node, author):
    paths = glob.glob(f"{node.directory}/logs/{author.id}.*.shared/checkpoint")
    return [int(open(path).read().splitlines()[1]) for path in paths]


def revoke_with_root(by, thief, founder):
    result = by.enr("revoke", thief.id, "--root-key", founder.directory + "/root.key")
    expect(result.returncode == 0, "enr admin revoke: " + result.output)


@check
def a_full_log_of_the_founder_does_not_block_joins(lab):
    founder = lab.found()
    a = lab.member(founder, rights=["--may-invite"])
    founder.stop()
    thief = Member(founder)
    thief.command("fill 8100", b'"' + b"x" * 7998 + b'"')
    expect(until(lambda: sum(stored_sizes(a, thief)) > 8100), "the full log does not arrive")
    founder.kill()
    revoke_with_root(a, thief, founder)
    b = lab.member(a)
    expect(b.peer(thief.id)["revoked"], "the new node has not received the revocation")


@check
def a_node_presents_a_log_of_more_than_ten_mebibytes(lab):
    a = lab.found()
    thief = Member.join(lab, [a], rights=("--admin",))
    a.stop()
    thief.command("fill 1500", b'"' + b"x" * 7998 + b'"')
    b = lab.join(thief.node, start=False)
    expect(b.joined.returncode == 0, "enr join: " + b.joined.output)
    thief.node.kill()
    a.start()
    b.start()
    expect(until(lambda: a.accepts(b)), "the new node is not accepted while its inviter is down")


@check
def an_author_with_the_maximum_of_lives_can_be_revoked(lab):
    founder = lab.found()
    a = lab.member(founder, rights=["--may-invite"])
    founder.stop()
    thief = Member(founder)
    thief.command("lives")
    expect(until(lambda: len(stored_sizes(a, thief)) >= 511), "the lives do not arrive")
    founder.kill()
    revoke_with_root(a, thief, founder)
    b = lab.member(a)
    expect(b.peer(thief.id)["revoked"], "the new node has not received the revocation")


main()
