# RUN
# CHECKS: 8
# SIMULATED
# NEEDS: enr:gateway
"""Joined nodes share their models, and fail over between them."""
import base64
import hashlib
import json
import pathlib
import signal

from gateway.client import Answer, chat
from gateway.household import (ask, await_providers, await_status, engine, get, machine, providers,
                               read_words, reload, send, stalling)
from lab import check, enr, expect, main, until
from lab.models import TEXT, dies_after, fine
from security.peer import Member, Refused


def model_names(node):
    return [model["id"] for model in get(node, "/v1/models")["data"]]


@check
def a_member_uses_the_models_of_another_member(lab):
    ollama = engine(lab, models=["m:latest", "big:cloud"], owner="library")
    host, client = machine(lab, "host", ollama), machine(lab, "client")
    answer = await_status(client, 200, stream=True)
    expect(answer.good and answer.header("X-Enr-Provider").startswith("host/ollama"), str(answer))
    expect("Found ollama" in host.log() and model_names(client) == ["m"], "the list is wrong")
    for path in "/v1/responses", "/v1/messages", "/v1/messages/count_tokens", "/v1/rerank", "/api/show":
        await_status(client, 200, path=path, model="m:latest")
        expect(ollama.calls[-1].path == path, ollama.calls[-1].path)
    expect(ask(client, "/api/pull").status == 403, "a model store can be changed")
    expect(b"Known models: m." in await_status(client, 404, model="x").raw, "404 names no model")
    ollama.models.append("new")
    await_status(client, 200, model="new")
    expect(until(lambda: "GiB" in client.enr("models").stdout), "the hardware is not announced")

    # Larger than the windows of the byte stream and of the gateway.
    text = "x" * (5 << 20)
    ollama.answer = lambda call: call.stream(
        [call.event({"content": text[:1 << 16]})] * 160 + [call.event({}, "stop")])
    expect(await_status(client, 200, content=text, stream=True).text == 2 * text, "a stream is cut")
    expect(ollama.bodies[-1]["messages"][0]["content"] == text, "a large request is damaged")

    reload(host, 'aliases = { other = ["m"] }')
    await_status(client, 200, model="other", stream=True)
    await_status(client, 200, stream=True)
    reload(host, 'share_models = ["new"]')
    await_status(client, 404)
    expect(until(lambda: model_names(client) == ["new"]), "an unshared model is listed")
    host.kill()
    expect(until(lambda: get(client, "/status")["status"] == "offline"), "the status is wrong")
    answer = await_status(client, 503, model="new")
    expect(answer.header("Retry-After") and b"host/ollama" in answer.raw, str(answer))


@check
def discovery_reads_the_pages_of_each_engine(lab):
    def serving(owner, pages):
        stub = engine(lab)
        pages["/v1/models"] = {"data": [{"id": owner + end, "owned_by": owner} for end in "12"]}
        pages["/api/version"] = {}
        stub.listing = lambda call: call.whole(200 if call.path in pages else 500, pages.get(call.path, {}))
        return stub
    tags = {"/api/tags": {"models": [{"name": "ada2", "remote_host": "https://example.org"}]}}
    states = [{"id": "organization_owner1", "state": "loaded"}, {"id": "organization_owner2", "state": "not-loaded"}]
    node = machine(
        lab, "a", serving("ada", tags), serving("openai", {"/api/tags": {}}), serving("vllm", {}),
        serving("organization_owner", {"/api/v0/models": {"data": states}}),
        serving("llama-swap", {"/running": {"running": [{"model": "llama-swap2", "state": "ready"}]}}),
        serving("exo", {"/state": {"instances": {"i": {"Ring": {"shardAssignments": {"modelId": "exo2"}}}}}}))
    await_providers(node, 6)
    del tags["/api/tags"]  # the page fails from now on
    node.let_run(3)
    loaded = {model["id"]: model["loaded"] for model in get(node, "/v1/models")["data"]}
    expect(loaded == {"ada1": False, "exo2": True, "llama-swap1": False, "llama-swap2": True, "vllm1": True,
                      "vllm2": True, "organization_owner1": True, "organization_owner2": False}, str(loaded))


@check
def a_stream_survives_its_engine_and_its_machine(lab):
    answer, _ = stalling(lab)
    engines = engine(lab, answer), engine(lab, answer)
    client = machine(lab, "client")
    hosts = {name: machine(lab, name, stub) for name, stub in zip("ab", engines)}

    def expect_one_completion(answer):
        expect(answer.good and len({event["id"] for event in answer.events}) == 1 and
               sum("role" in delta for delta in answer.deltas) == 1, str(answer))
    for fault in signal.SIGSTOP, signal.SIGKILL:
        await_providers(client, 2)
        response = send(client, chat(stream=True))
        start = read_words(response)
        victim = hosts[response.getheader("X-Enr-Provider")[0]]
        victim.process.send_signal(fault)
        try:
            expect_one_completion(Answer(response, start + response.read()))
        finally:
            victim.process.send_signal(signal.SIGCONT)
    victim.process.wait()
    expect(until(lambda: "a retry" in client.enr("audit", "--kind", "routing").stdout), "no retry is audited")
    expect(victim.start(), "the node does not restart")
    await_providers(victim, 2)
    await_providers(client, 2)
    for stub in engines:
        stub.answer = lambda call: (dies_after(4) if len(call.body["messages"]) == 1 else fine)(call)
    expect_one_completion(ask(client, stream=True))
    lines = [json.loads(line) for line in ask(client, "/api/chat").raw.splitlines()]
    expect("".join(line["message"]["content"] for line in lines) == TEXT and
           [line.get("eval_count") for line in lines if line["done"]] == [20], str(lines))


@check
def a_node_announces_the_speed_of_a_model_that_others_have_too(lab):
    engines = engine(lab, models=["m", "unique"]), engine(lab)
    a, _ = (machine(lab, name, stub, measures=True) for name, stub in zip("ab", engines))
    expect(until(lambda: sum(one["tokens_per_second"] is not None for one in providers(a).values()) == 2),
           lambda: str(providers(a)))
    a.let_run(2)
    expect([body["model"] for stub in engines for body in stub.bodies] == ["m", "m"], "too many requests")


@check
def a_node_finishes_its_streams_before_it_stops(lab):
    answer, released = stalling(lab)
    client, host = machine(lab, "client"), machine(lab, "host", engine(lab, answer))
    await_providers(client, 1)
    abandoned, kept = send(client, chat(stream=True)), send(client, chat(stream=True))
    abandoned.close()
    expect(until(lambda: [one["in_flight"] for one in providers(host).values()] == [1]),
           "a disconnect does not reach the host")
    host.process.terminate()
    await_providers(client, 0)
    released.set()
    expect(Answer(kept, kept.read()).good and host.process.wait(60) == 0, "the stream was cut")


@check
def a_guest_gets_no_prompts_and_a_revoked_node_no_models(lab):
    theirs = engine(lab, models=["g"])
    owner, guest = machine(lab, "owner", engine(lab)), machine(lab, "guest", theirs, rights=["--guest"])
    await_status(guest, 200)
    expect(b"may not serve" in await_status(owner, 403, model="g").raw and not theirs.calls, "a guest has received a prompt")
    expect(owner.enr("revoke", "guest").returncode == 0, "the revocation fails")
    await_status(owner, 404, model="g")
    expect(ask(guest).status != 200, "a revoked node is served")


@check
def a_hostile_member_reaches_only_shared_models(lab):
    stub = engine(lab, models=["m", "private"])
    tables = "".join(f'[[gateway.providers]]\nname = "{name}"\nurl = "{stub.url}"\n{more}\n' for name, more in
                     [("open", 'fallback_model = "private"'), ("closed", "share = false"),
                      ("cloud", 'kind = "Cloud"\nshare = true'), ("dear", "price_per_1k_tokens = 5")])
    host = machine(lab, "host", settings='share_models = ["m"]\n' + tables)
    await_providers(host, 4)
    member = Member.join(lab, [host], rights=["--guest"])

    def status(model="m", **line):
        line = {"path": "/chat/completions", "server": "open", "price": 0, "beta": "", **line}
        text = json.dumps(line) + "\n" + json.dumps(chat(model=model))
        response = member.exchange(host, "gateway", text.encode())
        return response and json.loads(response.split(b"\n")[0])["status"]
    statuses = [status("private"), status("other"), status(server="closed"), status(server="cloud"),
                status(server="dear"), status(path="/api/pull"), status(path="/../api/delete"),
                status(beta="x\r\nHost: y"), member.exchange(host, "gateway", b"{" * 100000)]
    expect(statuses == [404] * 4 + [429] + [b""] * 4 and not stub.calls, str(statuses))
    expect(status() == 200, "the control fails")
    for server in {"name": "a\r\nb"}, {"slots": 0}, {"models": [{"name": "m"}] * 129}:
        catalog = {"servers": [{"name": "s", "models": [], **server}]}
        with Refused([host], "invalid"):
            member.send_frame(host, "gateway", {"Catalog": catalog})


def root_of(proof):
    """Follows RFC 9162, section 2.1.3.2. Returns the computed root and the signed root."""
    entry, path, note = (base64.b64decode(proof[key]) for key in ("entry", "path", "checkpoint"))
    _, size, signed = note.split(b"\n")[:3]
    fn, sn, r = proof["index"], int(size) - 1, hashlib.sha256(b"\0" + entry).digest()
    for p in (path[at:at + 32] for at in range(0, len(path), 32)):
        is_right = fn % 2 or fn == sn
        r = hashlib.sha256(b"\1" + (p + r if is_right else r + p)).digest()
        while is_right and fn and not fn % 2:
            fn, sn = fn // 2, sn // 2
        fn, sn = fn // 2, sn // 2
    return r, base64.b64decode(signed)


@check
def routing_decisions_have_inclusion_proofs(lab):
    lab.found()
    node = machine(lab, "alone", engine(lab))
    await_providers(node, 1)
    for _ in range(11):
        await_status(node, 200)
    node.stop()
    proofs = [json.loads(line) for line in node.enr("audit", "--proof").stdout.splitlines()]
    expect(all(len(set(root_of(proof))) == 1 for proof in proofs), "a path is wrong")
    path = pathlib.Path(lab.directory, "proofs")

    def verify(*lines):
        path.write_text("".join(json.dumps(line) + "\n" for line in lines))
        return enr("audit", "verify", str(path))
    result = verify(*proofs)
    expect(result.returncode == 0 and result.stdout.count('"provider":"alone/llama.cpp') == 11 and
           "may not belong" not in result.stdout, result.output)
    first, second = [one for one in proofs if b"routing" in base64.b64decode(one["entry"])][:2]
    expect("may not belong" in verify({**first, "inviter": ""}).stdout, "any key passes as the author")
    for key in "index", "entry", "path":
        expect(verify({**first, key: second[key]}).returncode == 1, f"a wrong {key} is accepted")


main()
