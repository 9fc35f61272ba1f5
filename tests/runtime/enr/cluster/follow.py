# RUN
# CHECKS: 11
# SIMULATED
# LONG
# NEEDS: enr:node
"""Two of three voters are revoked at once, which ends the quorum of region 0. Node 1 recovers the
network. Node 4 is a leaf of that region, and node 5 has founded region 1."""
from cluster.common import copy, follow, new_region, plan, would_recover
from lab import scenario, until

with scenario(on_machines=True) as lab:
    founder, second, third = lab.network(3, rights=["--may-invite"])
    leaf, remote = lab.member(second, rights=["--may-invite"]), new_region(lab, founder, 1)
    lab.require("two more nodes are paid", until(lambda: founder.pays(leaf, 400))
                and until(lambda: founder.pays(remote, 500)))
    lab.verify("a node has the snapshots of both regions", until(
        lambda: would_recover(founder, leaf, 400) and would_recover(founder, remote, 500)
        and len(plan(founder)["snapshots"]) == 2))
    second.kill()
    third.kill()
    lab.require("two voters are revoked",
                founder.enr("revoke", f"{second.id},{third.id}", "--keep-invitees").succeeds()
                and until(lambda: leaf.peer(second.id)["revoked"]))
    founder.stop()
    lab.verify("recovery leaves out the revoked nodes", founder.enr("recover", "--yes").succeeds(
        r"\(revoked\)", "2000 credits of revoked") and founder.start())

    lab.verify("an old node explains why it is refused, and how to follow",
               until(lambda: leaf.has_finding("superseded"))
               and leaf.enr("status").succeeds("enr admin follow")
               and leaf.has_logged("recovery.superseded"))
    lab.verify("an old node neither connects nor follows by itself",
               len(founder.status()["peers"]) == 1 and leaf.runs()
               and founder.read("network") != leaf.read("network"))

    lab.verify("a running node does not follow", follow(leaf, founder).fails("stop the node"))
    lab.verify("a revoked key cannot follow, even with an invitation",
               follow(second, founder).fails("cannot follow")
               and not second.path("generation-1").exists())
    leaf.stop()
    old_id = leaf.id
    lab.verify("a node follows with its id, and spends its recovered credits",
               follow(leaf, founder, "--may-invite").succeeds("400 credits") and leaf.start() and leaf.id == old_id
               and until(lambda: leaf.pays(founder, 300)))

    remote.stop()
    lab.verify("a member that is no admin cannot admit an old node",
               follow(remote, leaf).fails("only an admin"))
    lab.verify("a node of another region follows into the founder's region",
               follow(remote, founder).succeeds() and remote.start()
               and until(lambda: remote.credits(remote) == 500)
               and until(lambda: remote.pays(leaf, 300)))

    # The thief of node 3 has not seen its revocation, and starts a generation of its own.
    remote.stop()
    for name in "network", "logs":
        remote.path(name).rename(lab.path(name))
        copy(leaf.path("generation-1") / name, remote.path(name))
    lab.require("the thief recovers", third.enr("recover", "--yes").succeeds() and third.start())
    lab.verify("a node does not follow a founder that it knows to be revoked",
               follow(remote, third).fails("may be stolen"))
    leaf.stop()
    lab.verify("a node does not follow a rival of its own generation",
               follow(leaf, third).fails("rival") and not leaf.path("generation-2").exists())
