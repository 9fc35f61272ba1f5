# RUN
# CHECKS: 2
# SIMULATED
# LONG
# SLOW
# NEEDS: enr:node
"""One of three nodes is off for long enough to be declared dead. Then a second one stops, and the
first comes back."""
from lab import pay_each_other, scenario, until

with scenario(on_machines=True) as lab:
    first, second, third = lab.network(3)
    third.stop()
    lab.require("node 3 is confirmed dead", until(lambda: first.peer(third.id)["state"] == "Dead")
                and until(lambda: third.id in first.state()["frozen"]))
    lab.verify("a lost voter is not removed", first.has_voters(3))
    second.stop()
    lab.require("node 3 restarts", third.start())
    lab.verify("two of three nodes can pay", pay_each_other(first, third))
