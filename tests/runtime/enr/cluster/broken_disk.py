# RUN
# CHECKS: 3
# SIMULATED
# LONG
# NEEDS: enr:node
"""The disk of a voter fails permanently, and its node keeps running. A fourth node can replace it.
Then another voter crashes."""
from lab import pay_each_other, scenario, until

with scenario(on_machines=True) as lab:
    first, broken, third, spare = lab.network(4)
    broken.machine.faults.is_disk_broken = True
    lab.require("the other two voters commit", until(lambda: first.pays(spare)))
    lab.verify("the spare node replaces the voter",
               until(spare.is_voter) and until(lambda: broken.id not in first.state()["voters"]))
    lab.verify("a metric shows the failed disk", broken.metric("log_stalled") == 1)
    third.kill()
    lab.verify("the region survives the next failure", pay_each_other(first, spare))
