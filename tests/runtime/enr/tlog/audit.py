# RUN
# CHECKS: 11
# SIMULATED
# LONG
# NEEDS: enr:node
"""Tests the signed logs of whole nodes, and the commands enr admin audit and enr admin backup."""
import hashlib
import hmac
import json
import pathlib
import shutil
import socket
import struct
import subprocess
import time

from lab import BUILD, check, enr, expect, main, until
from security.peer import Member


def entries(node, *options):
    result = node.enr("audit", "--json", *options)
    if result.returncode == 2 and node.runs():  # it may have replaced a log that was being read
        result = node.enr("audit", "--json", *options)
    expect(result.returncode == 0, "enr admin audit: " + result.output)
    return [json.loads(line) for line in result.stdout.splitlines()]


def summary(node):
    return json.loads(node.enr("audit", "verify", "--json").stdout.splitlines()[-1])


def audit_directory(node, author):
    return min(pathlib.Path(node.directory, "logs").glob(author.id + ".*.audit"))


def found_with_daily_root(lab):
    """Returns a founder that signs its daily root right after it starts."""
    node = lab.found(start=False)
    node.write("enr.toml", node.read("enr.toml").decode().replace(
        "[node]\n", '[node]\ndaily_root_delay = "0s"\n'))
    expect(node.start(), "the founder does not start")
    return node


def pair(lab, a=None):
    """Returns two nodes, once the second has a copy of the first's audit log."""
    a = a or lab.found()
    b = lab.member(a, rights=["--may-invite"])
    expect(until(lambda: any(e["author"] == a.id for e in entries(b, "--kind", "member.joined"))),
           "the witness has no copy")
    return a, b


@check
def entries_are_filtered_and_an_edit_is_located(lab):
    a, b = pair(lab, found_with_daily_root(lab))
    expect(until(lambda: summary(a)["cosignatures"] and summary(a)["daily_roots"]),
           lambda: str(summary(a)))
    a.stop()
    everything = entries(a)
    expect(everything == sorted(everything, key=lambda e: (e["time"], e["counter"])), "unsorted")
    joined = entries(a, "--log", "audit", "--author", a.id[:8], "--kind", "member")[-1]
    expect(b.id[:8] in joined["body"]["message"], str(joined))
    expect(joined in entries(a, "--since", joined["time"]), "--since excludes its own time")
    expect(joined not in entries(a, "--until", joined["time"]), "--until includes its own time")
    expect(entries(a, "--since", "1d") == everything and not entries(a, "--until", "2020-01-01"),
           "a duration or a date selects the wrong entries")
    expect(a.enr("audit", "--since", "soon").returncode == 2, "an invalid time is accepted")
    expect(a.enr("audit", "verify").returncode == 0, lambda: a.enr("audit", "verify").output)

    root = next(pathlib.Path(a.directory, "logs/roots").glob("*/root"))
    root.write_text(root.read_text().replace("v1", "v2"))
    for tile in audit_directory(a, a).glob("tile/entries/000.p/*"):
        before, _, after = tile.read_bytes().rpartition(joined["kind"].encode())
        tile.write_bytes(before + joined["kind"].upper().encode() + after)
    result = a.enr("audit", "verify")
    expect(result.returncode == 1 and f"entry {joined['index']} was edited" in result.stdout and
           "SLH-DSA signature is invalid" in result.stdout, result.output)
    expect(a.start() and "log.damaged" in a.log(), "the node does not report the damage")
    expect(until(lambda: joined in entries(a)), "the witness does not return the log")


@check
def a_shutdown_abandons_the_daily_root(lab):
    a = found_with_daily_root(lab)
    a.let_run(1.1)  # signing starts after a second, and the root is written a second later
    a.stop()
    expect(a.process.returncode == 0, f"the exit status is {a.process.returncode}")
    expect(summary(a)["problems"] == 0, lambda: a.enr("audit", "verify").output)
    expect(a.start() and until(lambda: summary(a)["daily_roots"]), "no root after a restart")


@check
def a_wrong_key_cache_is_replaced(lab):
    a, other = lab.found(), lab.found(start=False)
    a.stop()
    right, first_id = a.read("key.cache"), a.id
    for wrong in bytes([right[0] ^ 1]) + right[1:], other.read("key.cache"), b"", right * 2:
        a.write("key.cache", wrong, "wb")
        expect(a.start() and a.id == first_id, "the node does not start as itself")
        a.stop()
        expect(a.read("key.cache") == right, "the cache is not rewritten")
    expect(summary(a)["problems"] == 0, lambda: a.enr("audit", "verify").output)


@check
def a_deleted_audit_log_is_a_problem(lab):
    a = lab.found()
    a.stop()
    expect(summary(a)["problems"] == 0, "an intact store has problems")
    shutil.rmtree(audit_directory(a, a))
    result = a.enr("audit", "verify")
    expect(result.returncode == 1 and "own audit log is missing" in result.stdout, result.output)


@check
def a_flood_of_refusals_takes_few_entries(lab):
    a = lab.found()
    with socket.socket(socket.AF_INET, socket.SOCK_DGRAM) as sender:
        for _ in range(100):
            sender.sendto(b"x" * 100, ("127.0.0.1", a.port))
            time.sleep(0.001)  # a simulated socket queues only ten datagrams

    def refused():
        return sum(one["count"] for e in entries(a, "--kind", "refusals")
                   for one in e["body"]["refused"])
    expect(until(lambda: refused() == 100), lambda: f"{refused()} refusals are recorded")
    expect(len(entries(a, "--kind", "refusals")) <= 11, "the refusals are not aggregated")


@check
def the_text_of_a_hostile_entry_is_escaped(lab):
    a = lab.found()
    text = "\x1b[2J \x7f \x9b \u202e \U0001f600"
    body = json.dumps([text], ensure_ascii=False, indent=1)
    Member.join(lab, [a]).command("append note", body.encode())
    found = expect(until(lambda: entries(a, "--kind", "note")), "the entry is not replicated")
    expect(found[0]["body"] == [text], str(found))
    line = a.enr("audit", "--kind", "note").stdout.rstrip("\n")
    expect(line.isprintable() and "[2J \\u007f \\u009b \\u202e" in line, ascii(line))


def recorded_frames(path, own_id):
    """Yields the frames from other nodes in a recording (see storage/recorder.c)."""
    data, at = path.read_bytes(), 0
    while at < len(data):
        kind, _, _, size = struct.unpack_from("<BQQI", data, at)
        frame, at = data[at + 21:at + 21 + size], at + 21 + size
        if kind == 2 and frame[1:33] != own_id.encode():
            yield frame


@check
def the_chain_matches_a_recording(lab):
    a = lab.found(start=False)
    recording = pathlib.Path(lab.directory, "recording")
    a.start(environment={"ENR_RECORD": str(recording)})
    b = lab.member(a)
    expect(until(lambda: a.pay(b.id) == "paid" and b.accepts(a)), "the founder cannot pay")
    a.stop()
    frames = list(recorded_frames(recording, a.id))
    expect(frames, "the recording has no frames")
    for entry in entries(a, "--author", a.id, "--kind", "frames"):
        key, value = bytes.fromhex(a.read("audit.key").decode()), bytes(32)
        for _ in range(entry["body"]["step"]):
            key = hashlib.sha256(key).digest()
        for _ in range(entry["body"]["count"]):
            value = hmac.digest(key, value + frames.pop(0), "sha256")
        expect(value.hex() == entry["body"]["chain"], "the chain value differs")
    expect(not frames, f"{len(frames)} frames are in no entry")


@check
def the_logs_verify_after_a_key_change(lab):
    a, b = pair(lab)
    expect(until(lambda: summary(a)["cosignatures"] and summary(b)["cosignatures"]), "no witness")
    b.rekey()
    expect(until(lambda: len(entries(a, "--author", b.id, "--kind", "node.started")) == 2),
           "the audit log of the new key is not replicated")
    for node in a, b:
        result = node.enr("audit", "verify")
        expect(result.returncode == 0, result.output)


def replace_logs(node, source):
    shutil.rmtree(pathlib.Path(node.directory, "logs"))
    shutil.copytree(source, pathlib.Path(node.directory, "logs"))


@check
def a_rolled_back_node_is_noticed_and_stays_a_member(lab):
    a, b = pair(lab)

    def starts(count):
        return lambda: all(len(entries(node, "--author", a.id, "--kind", "node.started")) == count
                           for node in (a, b))
    # A rollback repeats the entries that the copy had not yet sent, which would change the count.
    expect(until(starts(1)), "the first start does not reach the witness")
    backup, snapshot = pathlib.Path(lab.directory, "backup"), pathlib.Path(lab.directory, "copy")
    expect(until(lambda: a.pay(b.id) == "paid"), "the founder cannot pay")
    result = a.enr("backup", str(backup))
    expect(result.returncode == 0, result.output)
    result = enr("audit", "verify", "--config", str(backup / "enr.toml"))
    expect(result.returncode == 0 and "logs: 0" not in result.stdout, result.output)
    a.stop()
    shutil.copytree(pathlib.Path(a.directory, "logs"), snapshot)
    expect(a.start() and until(starts(2)), "the second start is not recorded")
    for count, source in (3, snapshot), (4, backup / "logs"):
        a.stop()
        replace_logs(a, source)
        expect(a.start() and until(starts(count)), f"start {count} or an earlier one is missing")
        expect(until(lambda: b.accepts(a)), "the node is no longer accepted")
    expect(a.log().count("log.rolled_back") == 1 and "log.forked" not in b.log(),
           "the rollback is not handled as one")


def shared_entries(node, author):
    return entries(node, "--log", "shared", "--author", author.id)


def write_twice(lab, write):
    """Restores a node's logs twice from one copy. After each restore, `write` starts the node and
    appends an entry, which reaches only one of its two peers. Returns the peers and the node."""
    a, clone = pair(lab)
    c = lab.member(a)
    expect(until(lambda: clone.accepts(c) and c.accepts(clone)), "the nodes do not connect")
    c.stop()
    clone.stop()
    snapshot = pathlib.Path(lab.directory, "copy")
    shutil.copytree(pathlib.Path(clone.directory, "logs"), snapshot)
    for peer in a, c:
        replace_logs(clone, snapshot)
        expect(peer.runs() or peer.start(), "a node does not start")
        write(clone, peer)
        expect(until(lambda: all(entry in shared_entries(peer, clone)
                                 for entry in shared_entries(clone, clone))),
               "the entry is not replicated")
        clone.stop()
        peer.stop()
    expect(a.start() and c.start(), "a node does not start")
    return a, c, clone


@check
def a_restored_node_does_not_fork_although_its_peer_lacks_the_lost_entries(lab):
    def invite(node, _):
        expect(node.start(), "the node does not start")
        joined = lab.join(node, start=False).joined
        expect(joined.returncode == 0, joined.output)
    a, c, node = write_twice(lab, invite)
    expect(node.start() and until(lambda: shared_entries(a, node) == shared_entries(c, node) ==
                                  shared_entries(node, node)), "the logs do not converge")
    expect(until(lambda: a.accepts(node) and c.accepts(node)), "the node is isolated")
    expect(all("log.forked" not in n.log() for n in (a, c, node)), "a fork is reported")


@check
def a_node_that_forks_its_log_is_exposed_and_isolated(lab):
    def forge(node, peer):
        subprocess.run([BUILD / "tlog/append_note", node.directory, json.dumps(peer.id)],
                       check=True)
        expect(node.start(), "the node does not start")
    a, c, clone = write_twice(lab, forge)

    def written(node):
        return shared_entries(node, clone)
    expect(until(lambda: all("log.forked" in n.log() and n.peer(clone.id)["revoked"]
                             for n in (a, c))), "the clone is not exposed")
    expect("conflicting checkpoints" in a.enr("audit", "verify").stdout, "verify is silent")
    expect(written(a) != written(c), "the nodes have the same branch")
    result = a.enr("revoke", clone.id)
    expect(result.returncode == 0, result.output)
    expect(until(lambda: written(a) == written(c)), "the revocation does not select a branch")
    expect("conflicting" not in c.enr("audit", "verify").stdout, "the fork is still a problem")


main()
