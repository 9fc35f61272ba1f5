# RUN
# CHECKS: 13
# SIMULATED
# LONG
# NEEDS: enr:gateway
"""API keys on whole nodes: caveats, limits, blocks and faults. gossip.c checks the times."""
import http.client
import json
import pathlib
import re

from gateway.client import Answer, avoid_midnight, chat, together
from gateway.household import (ask, await_providers, engine, machine, read_words, reload, send,
                               stalling)
from lab import check, enr, expect, main, request, until
from lab.models import TOKENS, slow
from keys.clients import (add_key, await_audit, await_key, bearer, decode, encode, fails, listed,
                          models_of, narrow, status_of, succeeds, with_caveat)
from security.peer import Member, Refused


@check
def a_block_reaches_five_nodes_and_ends_their_streams(lab):
    stalls, released = stalling(lab)
    stub = engine(lab, slots=16)
    nodes = [machine(lab, "admin", stub)] + [machine(lab, f"n{i}") for i in range(4)]
    anna, other = add_key(nodes[0], "anna"), add_key(nodes[0], "other")
    keys = [anna, narrow(anna, "--until", "1h"), narrow(narrow(anna, "--only", "chat"), "--models", "m")]
    for node in nodes:
        for key in other, *keys:
            await_key(node, key, 200)
    answer, stub.answer = stub.answer, stalls
    streams = [send(node, chat(stream=True), headers=bearer(keys[1])) for node in nodes[:4]]
    spared = send(nodes[1], chat(stream=True), headers=bearer(other))
    starts = [read_words(stream) for stream in [*streams, spared]]
    nodes[4].stop()
    succeeds(nodes[0].enr("key", "block", "anna"))
    for stream in streams:
        (error,) = Answer(stream, stream.read()).errors
        expect((error["code"], error["message"]) == (401, "the API key anna is blocked") or
               "blocked for now" in error["message"], str(error))
    released.set()
    expect(Answer(spared, starts[-1] + spared.read()).good, "the stream of another key has ended")
    stub.answer = answer
    nodes[0].stop()  # so that the returning node learns of the block from another member
    nodes[4].start()
    nodes[0].start()
    for node in nodes:
        for key in keys:
            await_key(node, key, 401, b"blocked")
        await_key(node, other, 200)
    await_audit(nodes[0], "api_key.blocked", "anna")
    await_audit(nodes[1], "refusals", "invalid_key")
    succeeds(nodes[0].enr("key", "unblock", "anna"))
    await_key(nodes[3], keys[2], 200)
    succeeds(nodes[0].enr("key", "remove", "anna"))
    expect(add_key(nodes[0], "anna") != anna, "a new key equals the removed key")
    await_key(nodes[3], anna, 401)


@check
def caveats_only_narrow(lab):
    node = machine(lab, "laptop", engine(lab, models=["qwen2:7b", "Qwen3:latest", "llama3"]))
    await_providers(node, 1)
    key = add_key(node, "anna", "--models", "qwen*", "--until", "30d")
    expect(models_of(node, key) == ["qwen2:7b", "Qwen3"], str(models_of(node, key)))
    for held, model, status in [
            (key, "qwen3", 200), (key, "llama3", 403), (key, "missing", 403), (key, "qwen9", 404),
            (narrow(key, "--models", "*"), "llama3", 403),
            (narrow(key, "--models", "*:7b,llama3"), "qwen2:7b", 200),
            (narrow(key, "--models", "*:7b,llama3"), "qwen3", 403),
            (narrow(key, "--only", "embeddings"), "qwen3", 403),
            (narrow(key, "--until", "2026-01-01"), "qwen3", 401),
            (narrow(narrow(key, "--until", "2026-01-01"), "--until", "1w"), "qwen3", 401),
            (with_caveat(key, b"models=qwen3"), "qwen3", 200),
            (with_caveat(key, b"weekday = monday"), "qwen3", 401),
            (with_caveat(key, b"tokens-per-day = -1"), "qwen3", 401),
            (with_caveat(key, b"models = \xff"), "qwen3", 401),
            (key[:-4], "qwen3", 401)]:
        expect(status_of(node, held, model=model) == status, f"{decode(held + '=')!r} with {model} is not {status}")
    limited = decode(narrow(key, "--only", "embeddings"))
    stripped = encode(decode(key)[:-32] + limited[-32:])
    expect(status_of(node, stripped, model="qwen3") == 401, "a caveat can be removed")
    embeds = ask(node, "/v1/embeddings", bearer(encode(limited)), model="qwen3", input="x")
    anthropic = ask(node, "/v1/messages", {"X-Api-Key": key}, model="llama3")
    expect((embeds.status, anthropic.status) == (200, 403), f"{embeds}, {anthropic}")
    expect(request(node.gateway, "POST", "/api/show", '{"model": "llama3"}', bearer(key))[0] == 403,
           "a forbidden model is shown")
    expect(succeeds(enr("key", "inspect", encode(limited))) == "only = embeddings", "inspect is wrong")
    stored = b"".join(path.read_bytes() for path in pathlib.Path(node.directory).rglob("*") if path.is_file())
    expect(decode(key)[8:40] not in stored + node.log().encode(), "the node has stored the key's identifier")
    monitor = add_key(node, "monitor", "--only", "status")
    expect([request(node.gateway, "GET", path, headers=bearer(held))[0] for path in ("/status", "/metrics")
            for held in (key, monitor, narrow(monitor, "--models", "llama3"))] == [403, 200, 403] * 2,
           "a key sees models that it may not use")
    expect({status_of(node, damaged, model="llama3") for damaged in (key[1:], f'"{key}"')} == {401},
           "a damaged key counts as a placeholder")


@check
def running_requests_cannot_outrun_a_limit(lab):
    avoid_midnight()
    node = machine(lab, "laptop", engine(lab, slow(0.02), slots=16))
    await_providers(node, 1)
    for name, fields in ("unlimited", {}), ("ignored", {"max_output_tokens": 1}):
        key = add_key(node, name, "--tokens-per-day", str(TOKENS))
        statuses = together(6, lambda _: status_of(node, key, **fields))
        expect(sorted(statuses) == [200] + [429] * 5, f"{name}: {statuses}")
    expect(status_of(node, add_key(node, "other"), stream=1) == 400, "a stream is not metered")


@check
def a_key_covers_memory_spaces(lab):
    node = machine(lab, "laptop")
    for space in "team-a", "private":
        succeeds(node.enr("memory", "add", space, "soup"))
    key, plain = add_key(node, "anna", "--spaces", "team-*"), add_key(node, "plain")
    reader = narrow(key, "--only", "memory-read")

    def call(held, method, path, body=None):
        status, text, _ = request(node.gateway, method, path, body, bearer(held))
        return status, json.loads(text)
    expect(call(key, "POST", "/v1/memory/team-b", '{"text": "x"}')[1]["author"]["client"] == "anna", "no author")
    expect([call(reader, "GET", "/v1/memory/team-a")[0], call(reader, "POST", "/v1/memory/team-a", '{"text": "x"}')[0],
            call(key, "GET", "/v1/memory/private")[0], call(plain, "GET", "/v1/memory/team-a")[0]] ==
           [200, 403, 403, 403], "a caveat is ignored")
    expect(sorted(one["name"] for one in call(key, "GET", "/v1/memory")[1]["spaces"]) == ["team-a", "team-b"],
           "a forbidden space is listed")
    tools = call(key, "POST", "/mcp", '{"jsonrpc": "2.0", "id": 1, "method": "tools/list"}')[1]["result"]["tools"]
    search = {"name": next(tool["name"] for tool in tools if "search" in tool["name"]),
              "arguments": {"space": "private", "query": "soup"}}
    result = call(key, "POST", "/mcp", json.dumps({"jsonrpc": "2.0", "id": 2, "method": "tools/call", "params": search}))
    expect(result[1]["result"]["isError"] and "soup" not in str(result), f"MCP ignores the key: {result}")


@check
def a_key_is_required_unless_the_client_is_local(lab):
    node = machine(lab, "laptop", engine(lab))
    await_providers(node, 1)
    proxied = {"X-Forwarded-For": "203.0.113.7"}
    expect([ask(node).status, ask(node, headers=proxied).status] == [200, 200], "no key exists yet")
    key = add_key(node, "anna")
    expect([status_of(node, "none"), ask(node, headers=proxied).status,
            ask(node, headers={**proxied, **bearer(key)}).status] == [200, 401, 200], "a proxy is local")
    reload(node, "require_key = true")
    expect([ask(node).status, status_of(node, "none"), status_of(node, key)] == [401, 401, 200],
           "require_key has no effect")


@check
def usage_is_counted_at_all_nodes_and_survives_a_crash(lab):
    avoid_midnight()
    first, second = machine(lab, "first", engine(lab)), machine(lab, "second")
    key = add_key(first, "anna", "--tokens-per-day", str(4 * TOKENS))
    child = narrow(key, "--tokens-per-day", str(2 * TOKENS))

    def await_tokens(answers, *nodes):
        expect(until(lambda: all(listed(node, "anna")["today"]["tokens"] == answers * TOKENS for node in nodes)),
               lambda: str([listed(node, "anna") for node in nodes]))
    await_key(first, child, 200)
    await_key(second, narrow(child, "--tokens-per-day", "9000"), 200, stream=True)
    await_tokens(2, first, second)
    for node in first, second:
        answer = await_key(node, narrow(child, "--until", "1h"), 429, b"340 tokens per day")
        expect(0 < int(answer.header("Retry-After")) <= 86400, "Retry-After is wrong")
    await_key(second, key, 200)
    await_tokens(3, first, second)
    second.kill()
    await_key(first, key, 200)
    second.start()
    await_tokens(4, first, second)
    first.stop(), second.stop(), second.start()
    await_key(second, key, 429)
    expect(re.search(r"anna +active +680 +tokens-per-day = 680\n", second.enr("key", "list").stdout),
           second.enr("key", "list").output)


@check
def concurrent_requests_keep_a_limit(lab):
    avoid_midnight()
    stub = engine(lab, slow(0.1), slots=32)
    node = machine(lab, "laptop", stub)
    await_providers(node, 1)
    key = add_key(node, "anna", "--tokens-per-day", str(3 * TOKENS))
    statuses = list(together(30, lambda _: status_of(node, key, max_tokens=20)))
    expect(sorted(statuses) == [200] * 3 + [429] * 27, str(statuses))


@check
def the_sides_of_a_partition_merge_their_keys(lab):
    first, second = machine(lab, "first", engine(lab)), machine(lab, "second", engine(lab), rights=["--admin"])
    old = add_key(first, "old")
    succeeds(first.enr("key", "block", "old"))
    await_key(second, old, 401, b"blocked")
    expect(until(lambda: b"for now" not in ask(second, headers=bearer(old)).raw), "the block is not confirmed")
    second.stop()
    twins = [add_key(first, "twin")]
    succeeds(first.enr("key", "block", "old"))
    first.stop(), second.start()
    twins.append(add_key(second, "twin"))
    succeeds(second.enr("key", "unblock", "old"))
    await_key(second, old, 200)
    first.start()
    for node in first, second:
        for key in twins:
            await_key(node, key, 200)
        await_key(node, old, 401)  # the block that the other side had not seen
    succeeds(second.enr("key", "block", "twin"))
    for key in twins:
        await_key(first, key, 401)


@check
def the_keys_of_a_revoked_admin_end(lab):
    founder, stolen = machine(lab, "founder", engine(lab)), machine(lab, "stolen", rights=["--admin"])
    backdoor, blocked = add_key(stolen, "backdoor"), add_key(founder, "blocked")
    await_key(stolen, blocked, 200)
    succeeds(stolen.enr("key", "block", "blocked"))
    await_key(founder, backdoor, 200)
    expect(until(lambda: listed(founder, "blocked")["state"] == "blocked"), "the block does not arrive")
    succeeds(founder.enr("revoke", "--yes", "stolen"))
    await_key(founder, backdoor, 401)
    await_key(founder, blocked, 401)


def from_address(node, source):
    connection = http.client.HTTPConnection("127.0.0.1", node.gateway, 60, (source, 0))
    connection.request("GET", "/v1/models")
    return connection.getresponse().status


@check
def members_report_within_a_limit_and_guests_cannot(lab):
    admin, member = machine(lab, "admin", engine(lab)), machine(lab, "member")
    guest = machine(lab, "guest", rights=["--guest"])
    key = add_key(admin, "anna")
    await_key(member, key, 200), await_key(guest, key, 200)
    fails(member.enr("key", "add", "bob"), "only an admin")
    fails(member.enr("key", "block", "anna"), "only an admin")
    fails(guest.enr("key", "report", "anna"), "a guest")
    succeeds(member.enr("key", "report", "anna"))
    for i in range(2, 6):
        succeeds(member.enr("key", "report", f"127.0.0.{i}"))
    fails(member.enr("key", "report", "127.0.0.6"), "5 clients in ten minutes")
    for node in admin, guest:
        await_key(node, key, 401, b"blocked for now")
        expect(until(lambda: from_address(node, "127.0.0.5") == 403), "the address is not blocked")
        expect(from_address(node, "127.0.0.6") == 200, "another address is blocked")
    await_audit(admin, "api_key.reported", "member", "anna")
    succeeds(admin.enr("key", "unblock", "anna"))
    await_key(guest, key, 200)


@check
def a_member_forges_neither_keys_nor_alerts(lab):
    admin = machine(lab, "admin", engine(lab))
    key = add_key(admin, "anna")
    entry = listed(admin, "anna")
    member = Member.join(lab, [admin])

    def raise_alert(by, is_report, name):
        alert = {"id": name, "by": by, "subject": entry["id"], "is_report": is_report, "at": admin.status()["now"]}
        packed = member.pack("keys.alerts.Alert", alert)
        member.send_frame(admin, "keys", {"Raised": {"alert": alert, "proof": member.sign("ALERT", packed)}})
    member.append("api-key", {"Block": {"id": "b", "subject": entry["id"]}})
    member.append("api-key", {"Remove": entry["id"]})
    member.append("api-key", {"Add": {"id": "0" * 32, "name": "mine", "root_key": "0" * 64, "caveats": []}})
    with Refused([admin], "bad_signature"):
        raise_alert(admin.id, False, "forged")
    raise_alert(member.id, False, "no admin")
    member.flush(admin)
    expect(until(lambda: admin.enr("audit", "--kind", "api-key", "--json").stdout.count(member.id) == 3),
           "the entries do not arrive")
    expect(admin.status()["api_keys"]["keys"] == [entry] and status_of(admin, key) == 200, "a forgery counts")
    raise_alert(member.id, True, "genuine")
    await_key(admin, key, 401, b"for now")


@check
def false_usage_counts_neither_from_a_guest_nor_after_a_revocation(lab):
    avoid_midnight()
    admin = machine(lab, "admin")
    add_key(admin, "anna")
    guest, member = Member.join(lab, [admin], rights=["--guest"]), Member.join(lab, [admin])

    def shows(tokens):
        for liar, amount in (guest, 1000), (member, 7):
            record = {"day": admin.status()["now"] // 86_400_000, "key": listed(admin, "anna")["id"],
                      "scopes": {"": {"tokens": amount, "credits": 0}}}
            liar.send_frame(admin, "keys", {"Counted": [record]})
        return listed(admin, "anna")["today"]["tokens"] == tokens
    expect(until(lambda: shows(7)), lambda: str(listed(admin, "anna")))
    succeeds(admin.enr("revoke", member.id))
    expect(until(lambda: listed(admin, "anna")["today"]["tokens"] == 0), "the false usage stays")


@check
def mistakes_are_explained(lab):
    node = machine(lab, "laptop")
    key = add_key(node, "anna")
    for arguments, words in [
            (["add", "anna"], "exists"), (["add", "Anna B"], "must start with a letter"),
            (["add", "x", "--until", "soon"], "such as 30d"), (["add", "x", "--until", "2020-01-01"], "expired"),
            (["add", "x", "--tokens-per-day", "1e6"], "expected a number"),
            (["add", "x", "--only", "images"], "expected chat"),
            (["add", "x", "--models", "a", "b"], "in quotes"), (["add", "x", "--models", "a", "--models", "b"], "twice"),
            (["block", "bob"], "no key"), (["block", "127.0.0.1"], "own address"), (["unblock", "anna"], "not blocked"),
            (["narrow", "anna", "--until", "1h"], "not its name"), (["narrow", key], "at least one limit"),
            (["narrow", key, "--cloud"], "has no option --cloud"), (["rotate"], "unknown command")]:
        fails(node.enr("key", *arguments), words)
    expect(node.request("POST", "/v1/api-keys/add", "{")[0] == 400 and
           [one["name"] for one in json.loads(node.enr("key", "list", "--json").stdout)["keys"]] == ["anna"],
           "a refused command has had an effect")


main()
