# RUN
# CHECKS: 5
# SIMULATED
# SLOW
# NEEDS: enr:node
"""A laptop that is a voter sleeps for 70 s, so that the others declare it dead. Its wall clock is
right when it wakes up."""
from cluster.common import any_logs, is_full_voter
from lab import pay_each_other, scenario, until

SLEEP_S = 70

with scenario(on_machines=True) as lab:
    nodes = first, second, laptop = lab.network(3)
    laptop.machine.faults.is_suspended = True
    first.let_run(SLEEP_S)
    laptop.machine.faults.is_suspended = False
    lab.verify("the laptop pays and is paid again", pay_each_other(first, laptop))
    lab.verify("it is still a voter", until(lambda: is_full_voter(laptop)) and first.has_voters(3))
    lab.verify("the sleep counts as elapsed time",
               laptop.status()["up_ms"] > 1000 * SLEEP_S and laptop.has_logged("clock.resumed"))
    lab.verify("no node doubts its clock", not any_logs(nodes, " clock.skewed: "))
    second.kill()
    lab.verify("its vote completes a majority", pay_each_other(first, laptop))
