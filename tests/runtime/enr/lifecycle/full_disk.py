# RUN
# CHECKS: 9
# WAITS: it fills a real file system
# LONG
# NEEDS: enr:gateway namespaces
"""The disk of an admin is full while keys are blocked and members are revoked."""
import contextlib
import os

from lab import run, scenario, skip, until
from lab.machines import make_mounts_private
from lifecycle.estate import accepts_key, add_key, await_mesh, does, member


def fill(node):
    with contextlib.suppress(OSError), open(node.path("filler"), "ab", buffering=0) as file:
        while True:
            file.write(bytes(4096))


def is_blocked_in_log(node, name):
    """An alert alone makes a key "suspended"."""
    return any((key["name"], key["state"]) == (name, "blocked") for key in node.status()["api_keys"]["keys"])


with scenario() as lab:
    make_mounts_private()
    first = member(lab, "first")
    lab.path("n2").mkdir()
    if not run("mount", "-t", "tmpfs", "-o", "size=24m,mode=700", "none", lab.path("n2")).succeeds():
        skip("cannot mount a tmpfs")
    lab.cleanups.append(lambda: run("umount", "-l", lab.path("n2")))
    full = member(lab, "full", first, ["--admin"])
    third, stolen = member(lab, "third", first), member(lab, "stolen", first)
    await_mesh([first, full, third, stolen])
    keys = {name: add_key(first, name) for name in ("good", "theirs", "own")}
    lab.require("the keys arrive", until(lambda: all(accepts_key(full, key) for key in keys.values())))
    fill(full)

    does(first, "key", "block", "theirs")
    lab.verify("it obeys a block that it cannot store", until(lambda: is_blocked_in_log(full, "theirs")))
    does(first, "access", "space", "diary", "first")
    lab.verify("it obeys a limit that it cannot store", until(lambda: "diary" in full.json("access", "list")["spaces"]))
    lab.verify("it reports that its own block is not saved, and sends it to its peers",
               full.enr("key", "block", "own").fails("in effect") and until(lambda: is_blocked_in_log(third, "own")))
    lab.verify("so it does with a revocation", full.enr("revoke", "stolen").fails("in effect") and
               until(lambda: full.peer(stolen.id)["revoked"] and third.peer(stolen.id)["revoked"]))
    lab.verify("the health, the status and a metric show the problem", until(lambda: full.has_finding("logs_failing")) and
               b'"degraded"' in full.request("GET", "/v1/health")[1] and full.metric("problem", "disk_full") == 1)

    for node in first, third, full:
        node.kill()
    fill(full)
    lab.require("it starts with a full disk", full.start())
    lab.verify("after a restart, it accepts no key", full.has_finding("behind") and
               not any(accepts_key(full, key) for key in keys.values()))
    does(full, "drain", "off")
    lab.verify("its operator can override that", accepts_key(full, keys["good"]))
    full.kill()
    fill(full)
    full.start()
    fill(full)  # a start deletes temporary files
    first.start()
    lab.verify("it serves again once it has caught up", until(lambda: accepts_key(full, keys["good"])) and
               not accepts_key(full, keys["theirs"]) and not accepts_key(full, keys["own"]))
    os.remove(full.path("filler"))
    third.start()
    lab.verify("it recovers once it has space", until(lambda: not full.status()["findings"]) and
               full.enr("audit", "verify").succeeds() and not first.has_logged("log.forked"))
