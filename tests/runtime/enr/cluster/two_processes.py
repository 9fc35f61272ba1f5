# RUN
# CHECKS: 3
# SIMULATED
# LONG
# NEEDS: enr:node
"""Two containers share one volume. Each has its own network, so their ports do not collide."""
import os

from lab import Node, scenario, until

REFUSAL = "the node is already running; see"

with scenario(on_machines=True) as lab:
    first, second = lab.found(), Node(lab)
    lab.require("the founder leads", until(first.is_leader))
    os.symlink(first.directory, second.directory)
    lab.verify("the second process refuses to start", second.enr("node").fails(REFUSAL))
    first.path("enr.sock").unlink()
    lab.verify("it refuses even if the socket was removed", second.enr("node").fails(REFUSAL))
    first.kill()
    lab.verify("a crash releases the lock, and the log is intact",
               second.start() and until(lambda: second.enr("ask", "cpu", 1, 5).succeeds())
               and second.enr("log", "verify").succeeds())
