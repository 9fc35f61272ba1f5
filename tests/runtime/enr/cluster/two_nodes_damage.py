# RUN
# CHECKS: 2
# SIMULATED
# LONG
# NEEDS: enr:node
"""One byte in the log of one of two voters is damaged. The other voter has every entry."""
from cluster.common import damage
from lab import pay_each_other, scenario, until

with scenario(on_machines=True) as lab:
    first, second, third = lab.network(3)
    for damaged, intact in (second, first), (first, second):
        lab.require("the third node stops voting", third.enr("drain").succeeds()
                    and until(lambda: intact.has_voters(2) and damaged.has_voters(2)))
        lab.require("the other node has the ledger", until(lambda: second.id in intact.balances()))
        damaged.stop()
        damage(damaged.path("ledger.wal"), 100)
        lab.require("the log is corrupt", damaged.start() and "wal.corrupt" in damaged.log())
        lab.verify(f"node {intact.machine.number} restores node {damaged.machine.number}",
                   pay_each_other(second, first) and third.enr("drain", "off").succeeds()
                   and until(damaged.is_voter) and until(lambda: intact.has_voters(3)))
