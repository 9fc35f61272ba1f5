# RUN
# CHECKS: 2
# SIMULATED
# LONG
# NEEDS: enr:node
"""The first `enr join` fails because the inviter is not running yet, and the user repeats it."""
from lab import pay_each_other, scenario

with scenario(on_machines=True) as lab:
    founder = lab.found(start=False)
    same = {"invitation": founder.invite(), "machine": lab.machine()}
    lab.verify("a join fails while the inviter is off", lab.join(founder, **same).joined.fails())
    lab.require("the founder starts", founder.start())
    lab.verify("a failed join can be repeated",
               pay_each_other(founder, lab.member(founder, **same)))
