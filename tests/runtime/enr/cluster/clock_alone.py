# RUN
# CHECKS: 8
# SIMULATED
# LONG
# NEEDS: enr:node
"""The only node of a network has no peer that could tell it that its clock is wrong."""
import time

from cluster.common import YEAR_S, any_logs, has_clock_error, has_right_clock
from lab import pay_each_other, scenario, until


def follows_correction(direction):
    machine.set_clock_error(0)
    return (until(lambda: any_logs([node], f" clock.jumped: .* {direction}"))
            and has_clock_error(node, 0))


with scenario(on_machines=True) as lab:
    machine = lab.machine()
    machine.set_clock_error(YEAR_S)
    node = lab.found(machine=machine)
    early = node.invite()
    node.stop()
    machine.set_clock_error(-time.time())
    lab.verify("the node leads after a boot a year ahead and a boot in 1970",
               node.start() and node.status()["now"] < 86400000 and until(node.is_leader))
    lab.verify("it follows a correction forward", follows_correction("forward"))

    machine.set_clock_error(YEAR_S)
    lab.require("the clock jumps", until(lambda: has_clock_error(node, YEAR_S)))
    second = lab.join(node, invitation=early, start=False)
    lab.verify("an invitation does not expire because the clock jumps", second.joined.succeeds())
    lab.verify("it follows a correction back", follows_correction("back"))
    lab.verify("a node that it admitted with the wrong clock pays", second.start()
               and pay_each_other(node, second) and until(lambda: has_right_clock(second)))
    lab.verify("ledger time has not jumped", not node.has_logged("ledger.pool_redistributed"))
    node.stop()
    lab.require("the founder restarts", node.start())
    node.stop()
    lab.verify("its logs are intact", node.enr("audit", "verify").succeeds())
    tomorrow = time.strftime("%F", time.gmtime(time.time() + 86400))
    lab.verify("its latest log entry has the right time",
               node.enr("audit", "--author", node.id, "--kind", "node.started", "--since", "10m",
                        "--until", tomorrow).succeeds("node.started"))
