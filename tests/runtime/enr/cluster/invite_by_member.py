# RUN
# CHECKS: 2
# SIMULATED
# LONG
# NEEDS: enr:node
"""A member that may invite can do so, also after the founder has a new key and while the founder is off."""
from lab import pay_each_other, scenario, until

with scenario(on_machines=True) as lab:
    founder, member, _ = lab.network(3, rights=["--may-invite"])
    fourth = lab.member(member, rights=["--may-invite"])
    lab.verify("a node that a member has invited takes part", pay_each_other(founder, fourth))
    founder.rekey()
    lab.require("the founder pays with its new key", until(lambda: founder.pays(member)))
    founder.kill()
    lab.verify("the invited node invites another while the founder is off",
               pay_each_other(member, lab.member(fourth)))
