# RUN
# CHECKS: 6
# SIMULATED
# LONG
# NEEDS: enr:node
"""Attacks on disaster recovery, backups and idempotency keys."""
import json
import pathlib
import shutil
import socket
import struct

from lab import TIMEOUT_S, check, enr, expect, main, until
from security.peer import Member

SNAPSHOTS = "recovery.subsystem.Call"


def plan(node):
    return json.loads(node.enr("recover", "--dry-run", "--json").stdout)


def await_snapshot(node, owner, credits):
    def is_recoverable(found):
        return found["balances"][owner.id] == credits and \
            all(snapshot["has_majority"] for snapshot in found["snapshots"])
    expect(until(lambda: is_recoverable(plan(node))),
           lambda: f"no snapshot has {credits} credits: " + node.enr("recover", "--dry-run").output)


def pay(payer, payee, credits):
    expect(until(lambda: payer.pay(payee.id, credits) == "paid"), "a node does not pay")


def refuses(result, message):
    expect(result.returncode == 2 and message in result.output,
           f"expected '{message}', got the status {result.returncode}: {result.output}")


def findings(node):
    return {finding["code"] for finding in node.status()["findings"]}


def signature(member, snapshot):
    message = member.pack_message("recovery", {"Endorsement": {"snapshot": snapshot, "proof": []}})
    return {"by": member.id, "proof": member.sign("SNAPSHOT", message)}


@check
def a_snapshot_needs_a_majority_of_the_voters(lab):
    a = lab.found()
    other = lab.member(a)
    voter = Member.join(lab, [a, other])
    guest = Member.join(lab, [a, other], rights=["--guest"])
    expect(until(lambda: len(a.state()["voters"]) == 3), "the test peer does not become a voter")
    pay(a, guest, 1000)
    await_snapshot(a, guest, 1000)
    a.stop()
    stored = guest.unpack(SNAPSHOTS, a.read("snapshots"))
    (signed,) = stored["snapshots"].values()
    snapshot = signed["snapshot"]

    def sign(*signatures):
        signed["signatures"] = signatures
        a.write("snapshots", guest.pack(SNAPSHOTS, stored), "wb")

    sign(*signed["signatures"], signature(guest, snapshot))
    shown = plan(a)["snapshots"][0]
    expect(len(shown["signers"]) == 2 and shown["has_majority"], f"with a guest's too: {shown}")

    snapshot["balances"]["holdings"][guest.id]["available"]["amount"] = 900_000
    sign(signature(guest, snapshot))
    refuses(a.enr("recover", "--yes", "--force"), "no snapshot has valid signatures")
    sign(signature(voter, snapshot), signature(voter, snapshot), signature(guest, snapshot))
    expect("NOT signed by a majority" in a.enr("recover", "--dry-run").output, "no warning")
    refuses(a.enr("recover", "--yes"), "not signed by a majority")
    expect(a.enr("recover", "--yes", "--force").returncode == 0, "--force does not recover")


@check
def an_idempotency_key_is_never_ignored(lab):
    a = lab.found()

    def respond(rest):
        with socket.socket(socket.AF_UNIX) as connection:
            connection.settimeout(TIMEOUT_S)
            connection.connect(a.directory + "/enr.sock")
            connection.sendall(b"POST /v1/ask?resource=cpu&units=1&price=5 HTTP/1.1\r\n"
                               b"Host: enr\r\nConnection: close\r\n" + rest + b"\r\n\r\n")
            return connection.makefile("rb").read()

    expect(until(lambda: b'"key":"x"' in respond(b"Idempotency-Key:\tx")),
           lambda: str(respond(b"Idempotency-Key:\tx")))
    for rest in (b"Idempotency-Key : x", b"Idempotency-Key\t: x", b"Idempotency-Key:\r\n x",
                 b"Idempotency-Key: x\r\n\ty", b"A: b\r\n Idempotency-Key: x",
                 b"A: b\rIdempotency-Key: x", b"Idempotency-Key: x\r\nidempotency-key: y",
                 b"Transfer-Encoding: chunked\r\n\r\n0\r\nIdempotency-Key: x"):
        response = respond(rest)
        expect(response.startswith(b"HTTP/1.1 400"), f"{rest}: {response}")


@check
def damaged_files_are_neither_backed_up_nor_recovered(lab):
    a = lab.found()
    guest = lab.member(a, rights=["--guest"])
    pay(a, guest, 1000)
    await_snapshot(a, guest, 1000)
    guest.stop()
    a.stop()
    copy, backup = pathlib.Path(lab.directory, "copy"), pathlib.Path(lab.directory, "backup")

    def run_on_copy(damage, *arguments, config="enr.toml"):
        shutil.rmtree(copy, ignore_errors=True)
        shutil.copytree(a.directory, copy)
        damage()
        return enr(*arguments, "--config", str(copy / config))

    def truncate(pattern):
        return lambda: [path.write_bytes(path.read_bytes()[:20]) for path in copy.glob(pattern)]

    for damage, message in ((truncate("node.key"), "node.key"),
                            (lambda: (copy / "node.key").write_bytes(guest.read("node.key")),
                             "not this node's current key"),
                            (truncate("snapshots"), "snapshots: the file is damaged"),
                            (truncate(f"logs/{a.id}.*.shared/checkpoint"), "is damaged"),
                            (lambda: shutil.rmtree(copy / "logs"), "signed logs are missing")):
        refuses(run_on_copy(damage, "backup", str(backup)), message)
        refuses(run_on_copy(damage, "recover", "--yes"), message)
    refuses(run_on_copy(truncate("ledger.wal"), "backup", str(backup)), "unusable")
    expect(not list(backup.parent.glob("backup*")), "a failed backup has left files")

    result = run_on_copy(lambda: (copy / "enr.toml").rename(copy / "other.toml"),
                         "backup", str(backup), config="other.toml")
    expect(enr("recover", "--yes", "--config", str(backup / "enr.toml")).returncode == 0,
           "a complete backup cannot be recovered: " + result.output)


@check
def a_restored_sole_voter_recovers_from_its_lost_snapshot(lab):
    a = lab.found()
    guest = lab.member(a, rights=["--guest"])
    backup = lab.directory + "/backup"
    pay(a, guest, 100)
    expect(a.enr("backup", backup).returncode == 0, "enr admin backup fails")
    for _ in range(30):
        pay(a, guest, 10)
    await_snapshot(guest, guest, 400)
    a.stop()
    shutil.rmtree(a.directory)
    shutil.copytree(backup, a.directory)
    expect(a.start(), "the restored node does not start")
    expect(until(lambda: a.has_finding("ledger_outdated")), "it goes on without the payments")
    await_snapshot(a, guest, 400)


@check
def a_guest_cannot_report_a_duplicate_key(lab):
    a = lab.found()
    for rights, is_believed in ((["--guest"], False), ([], True)):
        member = Member.join(lab, [a], rights=rights)
        member.send(a, "INSTANCE", struct.pack("<QB", 7, 1))
        member.flush(a)
        expect(("node.duplicate_key" in a.log()) == is_believed, f"wrong log with {rights}")


@check
def a_guests_recovery_does_not_alarm_a_healthy_region(lab):
    a, b, c = lab.network()
    guest = lab.member(a, rights=["--guest"])
    pay(a, guest, 500)
    await_snapshot(guest, guest, 500)
    guest.stop()
    b.kill(), c.kill()
    expect(guest.enr("recover", "--yes").returncode == 0 and guest.start(), "no recovery")
    expect(until(lambda: findings(a) == {"superseded", "no_quorum"}), lambda: str(findings(a)))
    b.start(), c.start()
    expect(until(lambda: not findings(a)), lambda: f"with a quorum: {findings(a)}")
    expect("recovery.superseded" not in a.log(), "the node logs the guest's claim as an error")


main()
