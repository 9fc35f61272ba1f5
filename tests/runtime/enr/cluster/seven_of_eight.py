# RUN
# CHECKS: 7
# SIMULATED
# LONG
# NEEDS: enr:node
"""Seven of eight nodes are destroyed, including all voters. The survivor never had a replica."""
from cluster.common import destroy, follow, plan, would_recover
from lab import pay_each_other, scenario, until


def balances(node):
    return {owner: one["total"] for owner, one in node.json("balance")["balances"].items()}


def signed_balances():
    signed = plan(survivor)["balances"]
    return signed == balances(founder) and signed


with scenario(on_machines=True) as lab:
    founder = lab.found()
    lost = _, second, _, _, fifth, sixth, _ = [founder] + [lab.member(founder, rights=["--may-invite"]) for _ in range(6)]
    survivor = lab.member(second)  # without the right to vote
    for number, node in enumerate([*lost[1:], survivor], 2):
        lab.require(f"node {number} is paid", until(lambda: founder.pays(node, number * 1000)))
    signed = until(signed_balances)
    lab.verify("a node without a replica has the signed balances",
               signed and until(lambda: would_recover(survivor, fifth, 5000))
               and not survivor.path("ledger.wal").exists())

    for node in fifth, sixth:
        lab.require("a backup", node.enr("backup", lab.path(node.id)).succeeds())
    destroy(*lost)
    survivor.kill()
    report = survivor.json("recover", "--yes")
    lab.verify("the survivor recovers the whole supply", report and report["missing"] == 0
               and sum(report["balances"].values()) + report["pool"] == 2000000)
    lab.verify("the new ledger has the last signed balances",
               survivor.start() and until(lambda: balances(survivor) == signed))
    one, two = (lab.member(survivor, machine=node.machine) for node in (founder, second))
    lab.verify("new members join and vote", until(lambda: survivor.has_voters(3)))
    lab.verify("the network takes payments", pay_each_other(survivor, one)
               and until(lambda: one.pays(two, 10)) and two.credits(two) == 10)
    for node in fifth, sixth:
        lab.path(node.id).rename(node.directory)
    lab.verify("the backup of a destroyed node follows, and spends its credits",
               follow(fifth, survivor).succeeds() and fifth.start()
               and until(lambda: fifth.pays(survivor, 4000)))
    lab.verify("an old key that the new generation has revoked cannot follow",
               survivor.enr("revoke", sixth.id).succeeds()
               and follow(sixth, survivor).fails("was revoked")
               and not sixth.path("generation-1").exists())
