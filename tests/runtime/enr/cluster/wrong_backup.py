# RUN
# CHECKS: 5
# SIMULATED
# LONG
# NEEDS: enr:node
"""A backup fails on a full disk, and the wrong backup is restored:
https://github.com/hashicorp/consul/issues/5314, https://github.com/hashicorp/vault/issues/31933"""
import shutil

from lab import run, scenario, until


def refuses(backup, message):
    return node.enr("restore", backup).fails(message) and not node.path("ledger.wal").exists()


with scenario(on_machines=True) as lab:
    node, stranger, own, foreign = lab.found(), lab.found(), lab.path("own"), lab.path("foreign")
    for founder, backup in (node, own), (stranger, foreign):
        lab.require("a network has a backup", until(lambda: founder.enr("balance").succeeds())
                    and founder.enr("backup", f"{backup}/").succeeds())
    stranger.stop()
    small = lab.path("small")
    small.mkdir()
    lab.require("a small disk is mounted",
                run("mount", "-t", "tmpfs", "-o", "size=16k", "none", small).succeeds())
    lab.cleanups.append(lambda: run("umount", small))
    lab.verify("a failed backup leaves nothing",
               node.enr("backup", small / "backup").fails() and not any(small.iterdir()))

    node.path("ledger.wal").unlink()
    lab.verify("a running node is not restored", refuses(own, "already running"))
    node.stop()
    lab.verify("the backup of another network is refused",
               refuses(foreign, "not a backup of this network"))
    shutil.copy(node.path("network"), foreign)
    (foreign / "SHA256SUMS").write_text(run("sha256sum", "network", cwd=foreign).stdout)
    lab.verify("the backup of another node is refused",
               refuses(foreign, "not a backup of this node"))
    lab.verify("the node's own backup is restored", node.enr("restore", own).succeeds()
               and node.start() and until(lambda: node.enr("balance").succeeds()))
