# RUN
# CHECKS: 13
# SIMULATED
# LONG
# NEEDS: enr:node
"""Two of three voters are gone for good. The third recovers the network, and later does so
again."""
import json
import re

from cluster.common import copy, destroy, plan, would_recover
from lab import pay_each_other, scenario, until


def is_unchanged():
    return node.read("network") == network


def root_of(text):
    return re.findall(rb"(?m)^root.*", text)


with scenario(on_machines=True) as lab:
    first, second, node = lab.network(3)
    lab.verify("a dry run shows the signed balances while the node runs",
               until(lambda: would_recover(node, node, 1000) and would_recover(node, second, 1000)))
    destroy(first, second)
    old_id, network, of_founder = node.id, node.read("network"), plan(node)["balances"][first.id]

    lab.verify("the status points to the command", until(lambda: node.has_finding("no_quorum"))
               and node.enr("status").succeeds("enr admin recover"))
    lab.verify("a running node is not recovered",
               node.enr("recover", "--yes").fails("stop the node"))
    node.stop()
    lab.verify("the command shows what may be lost, and does nothing unless confirmed",
               node.enr("recover", input="no\n").exits(1, "may be lost", "SIGNED BY")
               and is_unchanged())
    lab.verify("no answer is no confirmation",
               node.enr("recover").exits(1, "--yes") and is_unchanged())

    snapshots = node.read("snapshots")
    other_id = second.id.translate(str.maketrans("0123456789abcdef", "123456789abcdef0"))
    node.write("snapshots", snapshots.replace(second.id.encode(), other_id.encode(), 1), "wb")
    lab.verify("an altered snapshot is refused",
               node.enr("recover", "--yes").fails("snapshots: ") and is_unchanged())
    node.write("snapshots", snapshots, "wb")

    lab.verify("recovery keeps the old files and creates a new root",
               node.enr("recover", input="yes\n").succeeds()
               and node.read("generation-1/network") == network
               and node.read("generation-1/ledger.wal") and node.read("root.key")
               and root_of(node.read("network")) != root_of(network))
    lab.verify("the survivor keeps its id, and the ledger has the signed balances",
               node.start() and node.id == old_id and until(lambda: node.credits(node) == 1000)
               and node.credits(second) == 1000 and node.credits(first) == of_founder)
    new = lab.member(node)
    lab.verify("the network takes new members and payments",
               pay_each_other(node, new))
    lab.verify("an old node that is revoked before it follows loses its claim",
               node.enr("revoke", "--yes", first.id).succeeds()
               and until(lambda: would_recover(new, second, 1000))
               and until(lambda: would_recover(new, first, None)))

    credits = lab.require("the ledger can be read", until(lambda: new.credits(new)))
    lab.require("the new member has a snapshot", until(lambda: would_recover(new, new, credits)))
    destroy(node)
    new.stop()
    copy(new.directory, lab.path("copy"))
    result = new.enr("recover", "--yes", "--json", "--config", lab.path("copy/enr.toml"))
    lab.verify("a recovered network can be recovered again", result.succeeds()
               and (report := json.loads(result.stdout))["recovered"] and report["generation"] == 3)
    # A crash right after the commit leaves the new files in next.archiving.
    new.path("next.archiving").mkdir()
    for name in "network", "root.key", "founding":
        lab.path(f"copy/{name}").rename(new.path(f"next.archiving/{name}"))
    lab.verify("a node completes an interrupted recovery when it starts",
               new.start() and new.path("generation-2/logs").is_dir()
               and until(lambda: new.credits(new) == credits))
    lab.verify("a node that has not followed yet keeps its claim", new.credits(second) == 1000)
