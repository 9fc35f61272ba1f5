# RUN
# CHECKS: 5
# SIMULATED
# LONG
# NEEDS: enr:node
"""Files are deleted or replaced while a node runs: https://github.com/etcd-io/etcd/issues/13521"""
import os
import shutil

from lab import scenario, until


def writes():
    return node.enr("ask", "cpu", 1, 12, "--timeout", 1).returncode == 0


def fails_to_write():
    return not writes() and node.has_logged("wal.write_failed")


with scenario(on_machines=True) as lab:
    node = lab.found()
    # The first write is a snapshot, which creates ledger.wal anew and so would undo a deletion.
    lab.require("the node acknowledges a write", until(writes))
    for name in "ledger.wal", "ledger.durable":
        moved = node.path(name).rename(lab.path("moved"))
        if name == "ledger.durable":
            shutil.copy(moved, node.path(name))
        lab.verify(f"no write is acknowledged without the original {name}",
                   until(fails_to_write) and "deleted or replaced" in node.log())
        moved.replace(node.path(name))
        lab.verify(f"writes resume when {name} returns",
                   until(lambda: node.has_logged("wal.write_recovered")))
        os.truncate(node.process.log, 0)
    os.rename(node.directory, lab.path("gone"))
    lab.verify("the node exits with an error when its data directory is gone",
               until(lambda: not node.runs()) and node.has_logged("node.directory_lost")
               and node.process.returncode > 0)
