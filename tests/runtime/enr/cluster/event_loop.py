# RUN
# CHECKS: 3
# SIMULATED
# LONG
# NEEDS: enr:node
"""No command makes a node wait for its disk on the event loop, and none succeeds before its change
is on the disk."""
import pathlib

from lab import expect, scenario, until


def succeed(node, *arguments):
    result = node.enr(*arguments)
    expect(result.returncode == 0, f"enr {' '.join(arguments)}: {result.output}")
    return result.stdout


def shows(node, text, *arguments):
    return text in node.enr(*arguments).stdout


def commands(lab, admin, peer):
    """Yields a name after each change has reached the peer. The first entry of a node also starts a
    new log, and the first note creates a database."""
    for text in "first", "second":
        note = admin.json("memory", "add", "home", text)["id"]
        expect(until(lambda: shows(peer, text, "memory", "list", "home")), "no note on the peer")
        yield f"the {text} note"
    succeed(admin, "memory", "delete", "home", note)
    expect(until(lambda: not shows(peer, "second", "memory", "list", "home")), "the note stays")
    yield "a deletion"
    succeed(admin, "key", "add", "phone")
    expect(until(lambda: shows(peer, "phone", "key", "list")), "no key on the peer")
    yield "a key"
    pathlib.Path(lab.path("recipe")).write_text("flour")
    succeed(admin, "file", "add", str(lab.path("recipe")))
    expect(until(lambda: shows(peer, "recipe", "file", "list")), "no file on the peer")
    yield "a file"
    succeed(admin, "job", "run", "nothing")
    yield "the first job"
    third = lab.member(admin)
    expect(until(lambda: peer.accepts(third)), "the peer does not accept the new node")
    yield "a join"
    expect(until(lambda: admin.has_voters(3)), "the new nodes do not become voters")
    yield "two new voters"
    succeed(admin, "revoke", third.id)
    expect(until(lambda: not peer.accepts(third)), "the peer still accepts the revoked node")
    yield "a revocation"


with scenario(on_machines=True) as lab:
    admin = lab.found(settings='[[jobs]]\nname = "nothing"\ncommand = ["true"]\n')
    peer = lab.member(admin)
    admin.stop()
    admin.start()
    expect(until(lambda: admin.accepts(peer) and peer.accepts(admin)), "no connection")

    def new_syncs():
        return [node.machine.take_blocking_syncs() for node in (admin, peer)]

    lab.require("the syncs of a start are counted", all(new_syncs()))
    counts = {name: new_syncs() for name in commands(lab, admin, peer)}
    print("# syncs on the event loops:", counts)
    lab.verify("no change syncs on the event loop of its author or of a peer",
               not any(map(any, counts.values())))

    admin.machine.faults.is_disk_broken = True
    failed = admin.enr("key", "add", "tablet")
    admin.let_run(3)
    is_withheld = not shows(peer, "tablet", "key", "list")
    admin.machine.faults.is_disk_broken = False
    lab.verify("a change that is not on the disk fails, and reaches no peer until it is saved",
               failed.returncode != 0 and "Input/output error" in failed.output and is_withheld
               and until(lambda: shows(peer, "tablet", "key", "list")))

    peer.stop()
    pathlib.Path(lab.path("diary")).write_text("the only copy")
    succeed(admin, "file", "add", str(lab.path("diary")))
    admin.machine.faults.is_disk_broken = True
    failed = admin.enr("file", "remove", "diary")
    admin.let_run(1)
    admin.kill()
    admin.machine.faults.is_disk_broken = False
    admin.start()
    lab.verify("a removal that is not on the disk deletes no data",
               failed.returncode != 0 and admin.enr("file", "get", "diary").returncode == 0)
