# RUN
# CHECKS: 5
# LONG
# WAITS: the kernel must tell several users apart
# BUILD: optimized
# NEEDS: enr:gateway namespaces
"""The node runs as a service user, as with the Debian package, and its operator uses sudo."""
import os
import shutil

from lab import ENR, run, scenario, skip, until
from lifecycle.estate import add_file, does, has_file, member, notes

USER = 999


def start(node):
    return node.start(command=["setpriv", f"--reuid={USER}", f"--regid={USER}", "--clear-groups",
                               ENR, "node", *node.config_option()])


def is_owned(node):
    return all(path.lstat().st_uid == USER for path in node.path("").rglob("*"))


with scenario() as lab:
    node = member(lab, "node")
    node.stop()
    os.chmod(lab.directory, 0o755)
    if not run("chown", "-R", f"{USER}:{USER}", node.directory).succeeds() or not start(node):
        skip("cannot run a node as another user")
    add_file(lab, node, "photos")
    does(node, "memory", "add", "home", "a recipe")
    lab.path("root").mkdir(0o700)
    does(node, "backup", lab.path("root/backup"))
    lab.path("root/secret").write_text("secret")
    node.path("files/loot").symlink_to(lab.path("root/secret"))
    lab.verify("root follows no link to its own files", node.enr("backup", lab.path("loot")).fails("does not belong"))
    node.path("files/loot").unlink()
    lab.verify("an invitation works", lab.member(node).runs() and is_owned(node))
    lab.require("a snapshot is signed", until(lambda: node.enr("recover", "--dry-run").succeeds()))
    node.stop()
    lab.verify("root cannot run the node", not node.start() and "belongs to another user" in node.log())
    does(node, "recover", "--yes")
    lab.verify("the node starts after a recovery", is_owned(node) and start(node))
    node.stop()
    shutil.rmtree(node.directory)
    os.mkdir(node.directory)
    os.chown(node.directory, USER, USER)
    does(node, "restore", lab.path("root/backup"))
    lab.verify("and after a restore from a backup that only root can read", is_owned(node) and start(node) and
               until(lambda: notes(node) == ["a recipe"]) and has_file(lab, node, "photos"))
