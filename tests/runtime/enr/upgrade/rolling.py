# RUN
# CHECKS: 6
# SIMULATED
# LONG
# NEEDS: enr:node
"""Upgrades whole nodes from $ENR to $ENR_NEXT, whose newest format is one higher.

$ENR_NEXT is either the program next.c, or a build with the changes of next_format.py. In the second
case, $ENR_NEXT_HAS_CHANGES is set.
"""
import hashlib
import http.client
import json
import os
import pathlib
import re
import threading
import time

from lab import BUILD, ENR, check, expect, leader, main, until
from security.peer import Member
from upgrade.common import list_types

NEXT = os.environ.get("ENR_NEXT", str(BUILD / "upgrade/next"))
HAS_CHANGES = bool(os.environ.get("ENR_NEXT_HAS_CHANGES"))
OLD = int(list_types("newest"))
NEW = OLD + 1
LARGE = 6000  # more than the new rule of next_format.py allows in one payment


class Payer(threading.Thread):
    """Pays one credit after another through a node. As a client should, it repeats a request with
    the same key while the node is down or the outcome is unknown. Any other outcome is a failure."""

    def __init__(self, lab, node, payee):
        super().__init__(daemon=True)
        self.node, self.payee = node, payee
        self.paid, self.failures, self.is_stopping, self.is_aborted = 0, [], False, False
        lab.cleanups.append(lambda: setattr(self, "is_aborted", True))
        self.start()

    def attempt(self):
        key = f"payment-{self.paid + len(self.failures)}"
        try:
            return json.loads(self.node.request("POST", "/v1/payments", f"{self.payee.id} 1\n",
                                                {"Idempotency-Key": key})[1])
        except (OSError, ValueError, http.client.HTTPException):
            return {"status": "unknown"}

    def run(self):
        while not self.is_aborted:
            response = self.attempt()
            if response.get("status") == "paid":
                self.paid += 1
            elif response.get("status") != "unknown":
                self.failures.append(response)
            if self.is_stopping and response.get("status") != "unknown":
                return
            time.sleep(0.1)


def keep_paying(payers):
    before = [payer.paid for payer in payers]
    expect(until(lambda: all(payer.paid >= count + 5 for payer, count in zip(payers, before))),
           lambda: f"payments stall: {[(payer.paid, payer.failures[:1]) for payer in payers]}")


def restart(node, program, **environment):
    node.stop()
    node.program, node.early_refusals = program, {}
    return node.start(environment=environment)


def active(node):
    return node.status()["formats"]["ledger"]


def files(node):
    return {path: hashlib.sha256(path.read_bytes()).digest()
            for path in pathlib.Path(node.directory).rglob("*") if path.is_file()}


def expect_refusal(node, program, reason):
    node.stop()
    before, logged = files(node), len(node.log())
    expect(not restart(node, program), "the node starts")
    expect(node.process.returncode == 2 and reason in node.log()[logged:], "the reason is missing")
    expect(files(node) == before, "the data directory has changed")


def discount_joins(nodes):
    """Gossip about a new member is refused if it arrives before the member's certificate."""
    for node in nodes:
        node.early_refusals = {
            "bad_signature": node.metric("messages_refused_total", "bad_signature")}


def expect_no_trouble(node, was_rolled_back=False):
    """After a rollback, messages that were packed for the newer version may still arrive."""
    reasons = ["malformed", "bad_signature", "unknown_type"]
    for reason in reasons + ([] if was_rolled_back else ["newer_format"]):
        count = node.metric("messages_refused_total", reason)
        expect(count == node.early_refusals.get(reason, 0), f"{reason} messages arrive")
    expect(not re.search(r"core\.error|entry_rejected|entry_skipped|upgrade\.required|wal\.corrupt",
                         node.log()), "a node has logged an error")


@check
def three_voters_upgrade_under_load(lab):
    *voters, old = nodes = lab.network(4)
    a, b, c = sorted(voters, key=lambda node: node.id)  # a is the preferred leader
    payee = lab.member(nodes[0], rights=["--guest"])
    expect(until(lambda: all(node.accepts(payee) for node in nodes)), "the payee is unknown")
    payers = [Payer(lab, node, payee) for node in nodes]
    keep_paying(payers)
    discount_joins(nodes + [payee])

    # Until the last voter is upgraded, the old rules apply and any node can be rolled back.
    for step, (node, program) in enumerate([(a, NEXT), (b, NEXT), (b, ENR), (b, NEXT)]):
        expect_no_trouble(node, was_rolled_back=step == 3)
        expect(restart(node, program), "a node does not start")
        keep_paying(payers)
    expect(until(lambda: a.status()["is_leader"]), "the upgraded node does not lead")
    a.let_run(6)
    expect([active(node) for node in voters] == [OLD] * 3, "the format is activated too early")
    expect(nodes[0].pay(old.id, LARGE) == "paid", "the new rule applies too early")
    formats = {line.split()[0]: line.split()[6] for line in c.enr("members", "-v").stdout.splitlines()}
    expect([formats[node.id] for node in (a, b, c)] == [str(NEW), str(NEW), str(OLD)], formats)
    expect(a.metric("newest_format") == NEW and a.metric("ledger_format") == OLD, "wrong metrics")
    expect(f"up to {NEW}, and the ledger uses format {OLD}" in a.enr("status", "-v").stdout, "no status")

    expect_no_trouble(c)
    expect(restart(c, NEXT), "the last voter does not start")
    expect(until(lambda: all(node.read("format") == b"%d\n" % NEW for node in voters)),
           "the format is not activated")
    expect([active(node) for node in voters] == [NEW] * 3, "the ledger has the old format")
    keep_paying(payers)
    outcome = nodes[0].pay(old.id, LARGE)
    expect(outcome == ("refused" if HAS_CHANGES else "paid"), f"a large payment is {outcome}")

    expect_refusal(b, ENR, f"needs format {NEW}, but this version of enr supports formats up to")
    expect(restart(b, NEXT), "the node does not start after a refused rollback")
    keep_paying(payers)

    for payer in payers:
        payer.is_stopping = True
    expect(until(lambda: not any(payer.is_alive() for payer in payers)), "a payment never ends")
    failures = [failure for payer in payers for failure in payer.failures]
    expect(not failures, f"payments have failed: {failures[:3]}")
    paid = sum(payer.paid for payer in payers)
    expect(until(lambda: all(node.balances()[payee.id] == paid for node in voters)),
           lambda: f"{paid} credits were paid, but the payee has {a.balances()[payee.id]}")
    expect(until(lambda: len({node.status()["accounts_hash"] for node in voters}) == 1),
           "the replicas differ")
    for node in nodes + [payee]:
        expect_no_trouble(node)


@check
def an_old_node_joins_a_new_network_but_votes_only_after_its_upgrade(lab):
    founder = lab.found(start=False)
    expect(restart(founder, NEXT), "the founder does not start")
    expect(until(lambda: founder.read("format") == b"%d\n" % NEW), "a new ledger has an old format")
    old = lab.member(founder)
    expect(until(lambda: founder.pay(old.id, 100) == "paid"), "the old node cannot be paid")
    expect(until(lambda: old.pay(founder.id) == "paid"), "the old node cannot pay")
    discount_joins([old])
    expect(founder.request("POST", "/v1/vote?node=" + old.id)[0] == 200, "the choice is refused")
    founder.let_run(11)
    expect(founder.state()["voters"] == [founder.id], "the old node is a voter")
    expect_no_trouble(old)
    restart(old, NEXT)
    expect(until(lambda: old.status()["is_voter"] and active(old) == NEW), "it does not vote")
    expect(until(lambda: old.credits(old) == founder.credits(old) > 0), "the ledger has not moved")


@check
def max_format_delays_the_activation(lab):
    node = lab.found()
    expect(until(lambda: node.status()["is_leader"]), "there is no leader")
    config = node.read("enr.toml").decode()
    pinned = config.replace("[node]\n", f"[node]\nmax_format = {OLD}\n")
    node.write("enr.toml", pinned)
    restart(node, NEXT, NEXT_MIGRATES="yes")
    node.let_run(7)
    expect(active(node) == OLD and restart(node, ENR), "the node cannot be rolled back")
    node.write("enr.toml", config)
    restart(node, NEXT)
    expect(until(lambda: f"The ledger uses format {NEW}" in node.log()), "no activation")
    node.write("enr.toml", pinned)
    expect_refusal(node, NEXT, f"node.max_format is {OLD}")


@check
def an_old_version_stops_at_the_entry_that_activates_a_format(lab):
    """A node can crash after it has stored the entry and before it has updated the file `format`."""
    node = lab.found()
    guest = lab.member(node, rights=["--guest"])
    restart(node, NEXT)
    expect(until(lambda: active(node) == NEW and node.pay(guest.id, 50) == "paid"), "no upgrade")
    node.stop()
    node.write("format", f"{OLD}\n")
    restart(node, ENR)
    expect(until(lambda: "upgrade.required" in node.log()), "the old version says nothing")
    expect("outdated" in [finding["code"] for finding in node.status()["findings"]], "no finding")
    expect(not node.status()["is_leader"], "the old version leads")
    restart(node, NEXT)
    expect(until(lambda: node.balances()[guest.id] == 50), "a payment is lost")
    expect(until(lambda: node.pay(guest.id) == "paid"), "the ledger does not commit")


def a_migration_resumes_after_a_crash(lab):
    node = lab.found()
    leader([node])
    balances = node.balances()
    expect(not restart(node, NEXT, NEXT_MIGRATES="crash"), "the migration does not crash")
    expect(os.path.exists(f"{node.directory}/migrated.1"), "the migration has not begun")
    expect_refusal(node, ENR, f"needs format {NEW}")
    expect(restart(node, NEXT, NEXT_MIGRATES="yes"), "the node does not start")
    expect(os.path.exists(f"{node.directory}/migrated.2"), "the migration is incomplete")
    expect(until(lambda: active(node) == NEW and node.balances() == balances), "the ledger differs")
    expect(restart(node, NEXT, NEXT_MIGRATES="crash"), "the migration runs again")
    node.stop()
    node.write("format", "seven\n")
    expect_refusal(node, NEXT, "format is damaged")
    node.write("format", "9\n")
    expect_refusal(node, NEXT, "has format 9, but the oldest supported format is 10")


def unknown_messages_and_log_entries_do_no_damage(lab):
    node = lab.found()
    newer = Member.join(lab, [node], rights=["--guest"])
    ping = newer.frame(node, "mesh", {"Ping": {"nonce": 1, "updates": []}})
    channel = 2 * 33  # after two ids with their lengths

    def is_counted(reason, send):
        before = node.metric("messages_refused_total", reason)
        send()
        expect(until(lambda: node.metric("messages_refused_total", reason) > before), reason)

    for reason, number, version in ("newer_format", 0, NEW), ("newer_format", 99, NEW), \
                                   ("unknown_type", 99, OLD):
        frame = ping[:channel] + bytes([number, version]) + ping[channel + 2:]
        is_counted(reason, lambda: newer.send(node, "FRAME", frame))
    for data in b"small", bytes(1 << 20):
        is_counted("unknown_type", lambda: newer.command(f"send {node.id} 99", data))
    newer.send(node, "BROADCAST", b"after")
    expect(until(lambda: node.status()["broadcasts"]), "the link is broken")
    expect(not node.metric("connections_failed_total", "protocol"), "the link was reset")

    newer.append("future-kind", {"future": ["field"]})
    third = lab.member(node, rights=["--guest"])
    for one in node, third:
        expect(until(lambda: any(b"future-kind" in path.read_bytes() for path in pathlib.Path(
            one.directory).glob(f"logs/{newer.id}.*.shared/tile/entries/**/*") if path.is_file())),
            "the entry is not replicated")
    expect(restart(node, ENR) and until(lambda: node.accepts(newer.node)), "the author is excluded")
    expect(node.enr("audit", "verify").returncode == 0, "the logs do not verify")


if not HAS_CHANGES:
    check(a_migration_resumes_after_a_crash)
    check(unknown_messages_and_log_entries_do_no_damage)
main()
