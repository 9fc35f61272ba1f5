# RUN
# CHECKS: 10
# SIMULATED
# LONG
# NEEDS: enr:gateway
"""Partner networks on the loopback interface: terms, tiers, attacks and faults."""
import http.client
import itertools
import json
import struct

from federation.partners import await_models, await_state, federate, partner, share
from gateway.client import Answer, avoid_midnight, chat
from gateway.household import ask, await_providers, engine, machine, read_words, send, stalling
from lab import check, expect, main, request, until
from lab.models import TOKENS
from keys.clients import (add_key, await_audit, await_key, await_refusal, bearer, fails, models_of,
                          narrow, status_of, succeeds)
from security.peer import FORMAT, TYPES, Stranger


@check
def a_share_has_terms_and_ends(lab):
    avoid_midnight()
    stub = engine(lab, models=["m", "private"])
    alice, _ = machine(lab, "alice"), machine(lab, "gpu", stub)
    bob = machine(lab, "bob", founds=True)
    laptop = machine(lab, "laptop", founder=bob)
    await_providers(alice, 1)
    federate(bob, share(alice, "bob", "--models", "m", "--tokens-per-day", str(3 * TOKENS)))
    key, plain = add_key(bob, "anna", "--partners", "alice"), add_key(bob, "plain")
    await_models(laptop, ["m"])
    expect(await_key(laptop, key, 200, stream=True).good, "the stream is damaged")
    await_key(bob, plain, 403, b"may not use the partner alice")
    await_key(bob, "none", 403, b"would read the request")
    await_key(bob, key, 404, model="private")
    expect(models_of(bob, plain) == [] and len(stub.calls) == 1, "a prompt has left without permission")
    expect(len(alice.status()["peers"]) == 2 and len(bob.status()["peers"]) == 2, "a partner is a member")
    for answers in 2, 3:
        await_key(bob, key, 200)
        expect(until(lambda: all(partner(node, "bob", "lends")["today"]["tokens"] == answers * TOKENS
                                 for node in lab.nodes[:2])), "the usage is wrong")
    await_key(bob, key, 429, b"510 tokens per day")
    succeeds(alice.enr("partner", "end", "bob"))
    await_state(laptop, "alice", "borrows", "refused")
    await_models(laptop, [])
    expect("the share has ended" in laptop.enr("partner", "list").stdout, laptop.enr("partner", "list").output)
    await_audit(alice, "partner.ended", "bob")
    await_audit(bob, "partner.added", "alice")


@check
def either_side_ends_a_running_stream(lab):
    stalls, _ = stalling(lab)
    alice, bob = machine(lab, "alice", engine(lab, stalls)), machine(lab, "bob", founds=True)
    key = add_key(bob, "anna", "--partners", "*")
    for node, name in (bob, "alice"), (alice, "bob"):
        federate(bob, share(alice, "bob", "--models", "*"))
        await_models(bob, ["m"], key)
        stream = send(bob, chat(stream=True), headers=bearer(key))
        read_words(stream)
        succeeds(node.enr("partner", "end", name))
        expect(Answer(stream, stream.read()).errors, "the stream ends without an error")
        expect(until(lambda: not alice.status()["federation"]["partners"]), "the share stays")


@check
def access_is_not_passed_on(lab):
    stub = engine(lab)
    alice = machine(lab, "alice", stub)
    bob, carol = machine(lab, "bob", engine(lab, models=["own"]), founds=True), machine(lab, "carol", founds=True)
    invitation = share(alice, "bob", "--models", "*")
    fails(alice.enr("federate", invitation), "with itself")
    fails(bob.enr("federate", invitation[:-9]), "damaged")
    federate(bob, invitation)
    fails(bob.enr("federate", invitation, "--name", "again"), "already accepted")
    fails(carol.enr("federate", invitation), "already been used")
    await_refusal(alice, "partner_invitation", "already been used")
    federate(carol, share(bob, "carol", "--models", "*"))
    key = add_key(carol, "anna", "--partners", "*")
    await_models(bob, ["m", "own"])
    await_models(carol, ["own"], key)
    await_key(carol, key, 200, model="own")
    expect(status_of(carol, key) == 404 and not stub.calls, "a third network has reached the model")


class Borrower(Stranger):
    """A modified node of a partner, which writes the records of net/link_internal.h itself."""

    def link(self, node, lane):
        self.connect(node, f"enr-partner/{FORMAT}")
        self.send(self.proof(), bytes([1, lane]) + struct.pack("<QQBB24s", 1, 0, FORMAT, FORMAT, b"test"))
        self.receive(), self.receive()
        self.sent = 0

    def data(self, kind, payload):
        self.sent += 1
        self.send(b"\2" + struct.pack("<QQB", 0, self.sent, kind) + payload)

    def exchange(self, service, payload):
        """Returns what arrives on a byte stream until it ends or is reset."""
        stream, received = struct.pack("<Q", 2 * self.sent + 1), b""
        self.data(1, stream + service), self.data(2, stream + payload), self.data(4, stream)
        while True:
            record = self.receive()
            if record[0] == 2 and record[17] in (4, 5):
                return received
            received += record[26:] if record[0] == 2 and record[17] == 2 else b""


@check
def a_modified_borrower_gets_only_its_share(lab):
    stub = engine(lab, models=["m", "private"])
    alice, bob = machine(lab, "alice", stub), machine(lab, "bob", founds=True)
    federate(bob, share(alice, "bob", "--models", "m"))
    share(alice, "carol", "--models", "private")
    entries = [json.loads(line) for line in alice.enr("audit", "--kind", "partner", "--json").stdout.splitlines()]
    own, other = [entry["body"]["Begin"]["id"] for entry in entries if "Begin" in entry["body"]]
    bob.stop()
    thief = Borrower(lab, bob)
    thief.link(alice, 1)

    def prompt(share_id, model):
        line = json.dumps({"path": "/chat/completions", "server": share_id, "price": 0, "beta": ""})
        response = thief.exchange(b"gateway", (line + "\n" + json.dumps(chat(model=model))).encode())
        return json.loads(response.split(b"\n")[0])["status"]
    expect(until(lambda: prompt(own, "m") == 200), "the test's borrower does not work")
    expect([prompt(own, "private"), prompt(other, "private"), prompt("llama.cpp", "private")] == [403] * 3 and
           len(stub.calls) == 1, "another model has answered")
    await_refusal(alice, "forbidden", "may not use the model private")
    await_refusal(alice, "partner_share", "does not exist")
    for service in b"echo", b"spirits", b"spirit-package", b"memory":
        expect(not thief.exchange(service, b"ping"), f"a partner reaches the service {service}")
    thief.link(alice, 0)
    thief.data(TYPES["NODE_BROADCAST"], b"from a partner")
    await_refusal(alice, "partner_mesh_frame")
    expect(not alice.status()["broadcasts"], "the mesh has taken a partner's message")
    outsider = Borrower(lab)
    outsider.connect(alice, f"enr-partner/{FORMAT}")
    outsider.send(outsider.proof())
    expect(len(outsider.receive_all()) == 1, "a third network gets more than the node's proof")
    await_refusal(alice, "unknown_partner")
    await_audit(alice, "refusals", "partner_mesh_frame")


@check
def a_thief_in_the_directory_is_reported_and_false_usage_is_bounded(lab):
    def overstates(call):
        call.whole(200, {**call.result(), "usage": {"total_tokens": 10**15}})
    alice, bob = machine(lab, "alice", engine(lab, overstates)), machine(lab, "bob", founds=True)
    stolen = machine(lab, "stolen", founder=bob, rights=["--admin"])
    federate(bob, share(alice, "bob", "--models", "m"))
    key = add_key(bob, "anna", "--partners", "alice", "--tokens-per-day", "5000")
    await_key(bob, key, 200)
    expect(status_of(bob, key) == 200, "a lender has used up a key with one response")
    entries = [json.loads(line) for line in alice.enr("audit", "--kind", "partner", "--json").stdout.splitlines()]
    nodes = next(entry["body"]["Nodes"] for entry in entries if "Nodes" in entry["body"])
    stolen.stop()
    thief = Borrower(lab, stolen)
    thief.link(alice, 1)
    forged = {**nodes["directory"], "version": 2**64 - 1}
    thief.exchange(b"federation", json.dumps({"share": nodes["id"], "directory": forged}).encode())
    succeeds(bob.enr("revoke", "stolen"))
    expect(until(lambda: "not a member" in partner(bob, "alice", "borrows")["problem"]), "there is no warning")


@check
def crossing_a_tier_needs_a_capability(lab):
    alice, bob = machine(lab, "alice", engine(lab)), machine(lab, "bob", founds=True)
    fails(alice.enr("share", "bob", "--models", "m", "--tier", "lab"), "--cross-tier")
    federate(bob, share(alice, "bob", "--models", "m", "--tier", "lab", "--cross-tier"))
    tiers = ["home", "lab", "work"]
    keys = {named: add_key(bob, "k" + named, "--partners", "alice", "--tiers", named) for named in ["", *tiers]}
    await_key(bob, keys[""], 200)
    for own, theirs in itertools.product(tiers, tiers):
        succeeds(bob.enr("partner", "tier", "--own", own)), succeeds(bob.enr("partner", "tier", "alice", theirs))
        for named, key in keys.items():
            await_key(bob, key, 200 if theirs in (own, named) else 403)
    await_refusal(bob, "forbidden", "may not use the tier lab")
    expect(status_of(bob, narrow(keys[""], "--tiers", "*", "--partners", "other")) == 403, "narrowing widens")
    for own, theirs in itertools.product(tiers, tiers):
        succeeds(alice.enr("partner", "tier", "--own", own)), succeeds(alice.enr("partner", "tier", "bob", theirs))
        is_allowed = theirs in (own, "lab")
        await_state(bob, "alice", "borrows", "connected" if is_allowed else "refused")
        expect((status_of(bob, keys["work"]) == 200) == is_allowed, f"the lender's tiers {own} and {theirs}")
    await_refusal(alice, "partner_share", "may not cross tiers")


@check
def a_memory_space_is_shared(lab):
    alice, bob = machine(lab, "alice"), machine(lab, "bob", founds=True)
    for space in "recipes", "diary":
        succeeds(alice.enr("memory", "add", space, "soup"))
    federate(bob, share(alice, "bob", "--spaces", "recipes"))
    key = add_key(bob, "anna", "--partners", "alice", "--spaces", "*@alice")

    def call(method, path, held=key, body=None):
        status, text, _ = request(bob.gateway, method, "/v1/memory/" + path, body, bearer(held))
        return status, json.loads(text)
    status, note = call("POST", "recipes@alice", body='{"text": "bread"}')
    expect((status, note["author"]["client"]) == (200, "partner:bob/anna"), str(note))
    expect([one["text"] for one in call("GET", "recipes@alice?q=soup")[1]["notes"]] == ["soup"] and
           "bread" in alice.enr("memory", "list", "recipes").stdout and
           "bread" in bob.enr("memory", "list", "recipes@alice").stdout, "the space is not shared")
    expect([call("GET", "diary@alice")[0], call("GET", "recipes")[0], call("GET", "recipes@alice", "none")[0],
            call("GET", "recipes@alice", add_key(bob, "local", "--spaces", "*"))[0],
            call("DELETE", "recipes@alice/" + note["id"], narrow(key, "--only", "memory-read"))[0]] == [403] * 5,
           "a space is reached without permission")
    await_refusal(alice, "partner_share", "diary")
    succeeds(bob.enr("partner", "tier", "alice", "lab"))
    fails(bob.enr("memory", "list", "recipes@alice"), "another tier")
    expect(call("GET", "recipes@alice")[0] == 403, "a key crosses a tier without a capability")
    succeeds(bob.enr("partner", "tier", "alice", "default"))
    succeeds(alice.enr("partner", "end", "bob"))
    expect(call("GET", "recipes@alice")[0] == 403, "the space outlasts the share")


def status_from(node, source):
    connection = http.client.HTTPConnection("127.0.0.1", node.gateway, 60, (source, 0))
    connection.request("GET", "/v1/models")
    return connection.getresponse().status


@check
def a_block_list_is_advice(lab):
    alice = machine(lab, "alice", engine(lab))
    bob, carol = machine(lab, "bob", founds=True), machine(lab, "carol", founds=True)
    federate(bob, share(alice, "bob", "--blocks"), "--accept-blocks")
    federate(carol, share(alice, "carol", "--blocks"))
    succeeds(alice.enr("key", "block", "127.0.0.9"))
    expect(until(lambda: partner(carol, "alice", "borrows")["blocked_addresses"] == ["127.0.0.9"] and
                 status_from(bob, "127.0.0.9") == 403), "the block does not arrive")
    expect(status_from(carol, "127.0.0.9") == 200 and models_of(bob) == [], "more than the list is shared")
    succeeds(alice.enr("key", "unblock", "127.0.0.9"))
    expect(until(lambda: status_from(bob, "127.0.0.9") == 200), "the block stays")


@check
def a_partnership_follows_both_networks(lab):
    alice, gpu = machine(lab, "alice"), machine(lab, "gpu", engine(lab))
    bob = machine(lab, "bob", founds=True)
    federate(bob, share(alice, "bob", "--models", "m"))
    key = add_key(bob, "anna", "--partners", "alice")
    late, guest = machine(lab, "late", founder=bob), machine(lab, "guest", founder=bob, rights=["--guest"])
    await_key(late, key, 200)
    await_key(guest, key, 404)

    def health(node):
        (row,) = json.loads(request(node.http, "GET", "/v1/health")[1])["partners"]
        return row["name"], row["state"], sorted(one["node"] for one in row["reached_by"])
    expect(until(lambda: health(bob) == ("alice", "connected", sorted([bob.id, late.id]))), lambda: str(health(bob)))
    expect(until(lambda: len(partner(gpu, "bob", "lends")["reached_by"]) == 2), "the second node is not used")
    alice.kill()
    expect(await_key(bob, key, 200).header("X-Enr-Provider") == "partner:alice/2", "there is no failover")
    gpu.kill()
    expect(until(lambda: health(bob) == ("alice", "unreachable", [])), lambda: str(health(bob)))
    await_key(bob, key, 503)
    bob.kill(), alice.start(), gpu.start(), bob.start()
    await_key(bob, key, 200)
    succeeds(bob.enr("revoke", "late"))
    expect(until(lambda: "with 1 node" in alice.log()), "the lender does not learn of the revocation")
    expect(until(lambda: ask(late, headers=bearer(key)).status != 200), "a revoked node keeps the share")


@check
def a_borrower_follows_a_moved_admin_and_tells_of_its_end(lab):
    alice, gpu = machine(lab, "alice"), machine(lab, "gpu", engine(lab))
    bob = machine(lab, "bob", founds=True)
    federate(bob, share(alice, "bob", "--models", "m"))
    expect(until(lambda: len(partner(gpu, "bob", "lends")["reached_by"]) == 2), "a node is not reached")
    alice.stop()
    with open(alice.config, encoding="utf-8") as file:
        settings = file.read()
    with open(alice.config, "w", encoding="utf-8") as file:
        file.write(settings.replace(f":{alice.port}", f":{lab.port()}"))
    alice.start()
    expect(until(lambda: "partner.changed" in bob.log() and
                 any(one["node"] == alice.id for one in partner(alice, "bob", "lends")["reached_by"])),
           lambda: f"the new address is not used: {alice.status()['federation']}")
    succeeds(bob.enr("partner", "end", "alice"))
    expect(until(lambda: not gpu.status()["federation"]["partners"]), "the lender does not learn of the end")


main()
