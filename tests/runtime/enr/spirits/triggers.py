# RUN
# CHECKS: 6
# LONG
# SIMULATED
# NEEDS: enr:spirits wat2wasm
"""Spirits in the gateway: routes, filters, routing rules and requests to hosts."""
import concurrent.futures
import json
import os

from gateway.client import ANN, BOB, with_key
from gateway.household import ask, await_providers, engine, machine, reload, send
from lab import check, expect, main, request
from spirits.projects import build, deploy, example, has, project, run, succeeds
from spirits.worker import wasm

SECRET = [{"role": "user", "content": "My key is sk-0123456789abcdef0123."}]


def cloud(stub):
    return f'[[gateway.providers]]\nname = "cloud"\nkind = "Cloud"\nurl = "{stub.url}"\npriority = 1\n'


@check
def a_route_has_its_request_and_a_transactional_store(lab):
    node = machine(lab, "laptop", keys={"ann": ["--spirits", "other"], "bob": ["--spirits", "count@*"]})
    deploy(node, project(lab, "count", """
        _ = store_set("n", store_get("n") + "x")
        if input == "trap" { trap("no") }
        set_response(201, "text/csv")
        [":method", ":path", "?q", "Authorization"].map(|name| request_header(name)).join(",") + "," + store_get("n")
        """, 'capabilities = ["store"]\n[limits]\nconcurrency = 1\n[triggers]\nhttp = true'))

    def send(body, headers=BOB):
        return request(node.gateway, "PUT", "/spirits/count/a?q=b", body, with_key(headers, node.keys), seconds=120)
    expect([send("", {})[0], send("", ANN)[0], send("trap")[0], send(b"\xff")[0]] == [401, 403, 500, 400],
           "a bad request succeeds")
    with concurrent.futures.ThreadPoolExecutor(8) as pool:
        responses = sorted((status, body.decode()) for status, body, _ in pool.map(send, [""] * 8))
    expect(responses == [(201, "PUT,/a,b,," + "x" * n) for n in range(1, 9)], str(responses))
    node.kill()
    succeeds(node.enr("backup", node.directory + ".copy"))
    os.rename(node.directory, node.directory + ".lost")
    os.rename(node.directory + ".copy", node.directory)
    node.start()
    expect(send("")[1].endswith(b"," + b"x" * 9), "a write is lost")


@check
def only_listed_public_hosts_can_be_reached(lab):
    stub = engine(lab)
    port = stub.port
    local = [f"http://{host}:{port}" for host in ("localhost", "127.0.0.2", "0.0.0.0", "[::1]", "169.254.169.254")]
    allowed = f"http://127.0.0.1:{port}"
    node = machine(lab, "laptop", settings=f'[spirits]\nlocal_hosts = ["{allowed}"]')
    deploy(node, project(lab, "get", 'parts = (input + " ").split(" ")\nfetch("GET", parts[0], parts[1], "").body',
                         f"hosts = {json.dumps(local + [allowed, 'https://*.example.org'])}"))
    has(run(node, "get", allowed + "/x"), output="total_slots")
    for url in local:
        has(run(node, "get", url), output="local address")
    for url in (f"http://127.0.0.1:{node.http}", "https://example.org", "https://badexample.org", "http://a.example.org",
                "https://a.example.org.invalid", "https://invalid#.example.org", f"ftp://127.0.0.1:{port}"):
        has(run(node, "get", url), output="does not list")
    has(run(node, "get", "https://a.example.org@localhost"), output="user name")
    has(run(node, "get", "file:///etc/passwd"), output="invalid")
    has(run(node, "get", allowed + " hOst:other"), output="reserved")
    stub.listing = lambda call: call.whole(302, b"moved", Location=local[0])
    has(run(node, "get", allowed), output="moved")


@check
def a_filter_changes_only_requests_to_the_cloud(lab):
    near, far = engine(lab), engine(lab, models=["big"])
    node = machine(lab, "laptop", near, settings=cloud(far))
    deploy(node, example(lab, "spirits/redact"))
    await_providers(node, 2)
    expect(ask(node, messages=SECRET).status == 200 and near.bodies[-1]["messages"] == SECRET, "a local prompt has changed")
    expect(ask(node, model="big", messages=SECRET, stream=True).good, "the stream is damaged")
    expect(ask(node, model="big", user="-----BEGIN PRIVATE KEY-----").status == 400, "a private key passes")
    node.stop()
    os.rename(node.directory + "/blobs", node.directory + "/lost")
    node.start()
    await_providers(node, 2)
    expect(ask(node, model="big", messages=SECRET).status == 503, "a filter without its package fails open")
    expect([body["messages"][0]["content"] for body in far.bodies] == ["My key is [redacted]."], str(far.bodies))


POLICY = """module main @ 0.1.0
use enr.spirit.Message
fun handle(messages: List<Message>) -> List<Message> {
    [Message { role: "system", text: "Be brief." }].concat(messages.map(|one|
        Message { ...one, text: one.text.replace("zoë@home", "<" + one.role + ">") }))
}
"""


@check
def a_filter_gets_the_messages_of_every_api(lab):
    stub = engine(lab, lambda call: call.whole(200, {}), owner="library")
    node = machine(lab, "laptop", stub)
    deploy(node, project(lab, "policy", POLICY, 'json = true\n[triggers]\nfilter = "all"'))
    await_providers(node, 1)

    def requests(system, user, assistant, tool, other):
        image = {"type": "image", "source": {"type": "base64", "data": "zoë@home"}}
        yield "/v1/chat/completions", {"user": other, "messages": [
            *[{"role": "system", "content": system}] * bool(system), {"role": "user", "content": [{"type": "text", "text": user}]}]}
        yield "/v1/messages", {"system": (system + "\n\n" if system else "") + "Hi.", "messages": [
            {"role": "assistant", "content": [{"type": "tool_use", "input": {"id": assistant, other: 1}}]},
            {"role": "user", "content": [image, {"type": "tool_result", "content": tool}]}]}
        for path, key, system_key in ("/v1/responses", "input", "instructions"), ("/api/generate", "prompt", "system"):
            yield path, {key: user, "stream": False, **({system_key: system} if system else {})}
    for (path, sent), (_, expected) in zip(requests("", *["zoë@home"] * 4),
                                           requests("Be brief.", "<user>", "<assistant>", "<tool>", "<other>")):
        expect(send(node, {"model": "m", **sent}, path).status == 200, path)
        expect(stub.bodies[-1] == {"model": "m", **expected}, str(stub.bodies[-1]))


@check
def a_filter_fails_closed(lab):
    stub = engine(lab)
    node = machine(lab, "laptop", stub)
    for body, why in (("(unreachable)", b"trap"), ("(i32.const 1)", b"no list of messages")):
        deploy(node, project(lab, "bad", wasm(f'(func (export "run") (result i32) {body})'), '[triggers]\nfilter = "all"'))
        answer = ask(node)
        expect(answer.status == 503 and why in answer.raw and not stub.calls, str(answer))
    succeeds(node.enr("spirit", "remove", "bad"))
    await_providers(node, 1)
    expect(ask(node).status == 200, "a removed filter stays")
    reload(node, 'filters = ["bad"]')
    expect(ask(node).status == 503 and len(stub.calls) == 1, "a missing filter fails open")


@check
def a_routing_rule_runs_in_the_sandbox(lab):
    far = engine(lab)
    node = machine(lab, "laptop", settings=f'rule_file = "{build(example(lab, "routing"))}"\n' + cloud(far))
    await_providers(node, 1)
    with concurrent.futures.ThreadPoolExecutor(12) as pool:
        statuses = list(pool.map(lambda tokens: ask(node, max_tokens=tokens).status, [5, 9000] * 6))
    expect(statuses[::2] == [200] * 6 and 200 not in statuses[1::2] and len(far.calls) == 6, str(statuses))


main()
