# RUN
# CHECKS: 9
# SIMULATED
# LONG
# NEEDS: enr:node
"""Of two nodes, one is drained, stopped and revoked. Then the other's log is damaged."""
import re

from cluster.common import damage
from lab import scenario, until

with scenario(on_machines=True) as lab:
    node, other = lab.network(2)
    result = node.enr("pay", other.id, 1)
    lab.verify("one credit is singular",
               result.succeeds(r"^Paid \d+ credit") and not result.says(" 1 credits"))
    lab.verify("one of two voters is drained", other.enr("drain").succeeds())
    other.stop()
    lab.verify("the last node can write", node.enr("revoke", other.id).succeeds()
               and until(lambda: node.enr("ask", "cpu", 1, 5).succeeds()))
    lab.verify("the last messages of the removed voter cause no warning",
               not node.has_logged("net.message_refused"))
    backup = lab.path("backup")
    lab.require("enr admin backup", node.enr("backup", backup).succeeds())
    lab.verify("a running node is not restored",
               node.enr("restore", backup).fails("already running"))
    node.stop()
    damage(node.path("ledger.wal"), 100)
    current_format = node.read("format")
    node.write("format", "200\n")
    lab.verify("a directory with a newer format is neither restored nor recovered",
               node.enr("restore", backup).fails("needs format 200")
               and node.enr("recover", "--yes").fails("needs format 200"))
    node.write("format", current_format, "wb")
    lab.verify("the only node is restored", node.enr("restore", backup).succeeds())
    lab.verify("it leads",
               node.start() and until(node.is_leader) and not node.has_logged("raft.log_copied"))
    key, config = node.path("node.key").rename(lab.path("moved.key")), node.read("enr.toml")
    node.write("enr.toml", re.sub("(?m)^key_file.*", f'key_file = "{key}"', config.decode()))
    lab.verify("a backup includes a key from outside the data directory",
               node.enr("backup", lab.path("second")).succeeds()
               and lab.path("second/node.key").read_bytes() == key.read_bytes())
