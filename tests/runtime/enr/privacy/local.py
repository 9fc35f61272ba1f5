# RUN
# CHECKS: 11
# WAITS: the kernel must tell several users apart
# LONG
# NEEDS: enr:spirits
"""Other users of the machine, web pages, and clients that take too much. The names s1 to s16 stand
for the findings of a security review."""
import json

from gateway.client import provider
from gateway.household import ask, await_status, engine, machine, reload
from lab import ENR, check, expect, main, request, until
from lifecycle.estate import add_key, does, notes
from memory.notes import add
from privacy.actors import NOBODY, connect, has_seen, request_as, secret, server_of, socket_of
from spirits.projects import deploy, project


@check
def s4_another_user_gets_models_but_no_notes(lab):
    node = machine(lab, "n1", engine(lab))
    note = add(node, "private text")
    await_status(node, 200)
    expect(request_as(NOBODY, node, "POST", "/v1/chat/completions", secret())[0] == 200, "a local client needs a key")
    call = {"jsonrpc": "2.0", "id": 1, "method": "tools/call", "params": {"name": "list_notes", "arguments": {"space": "home"}}}
    for words in ("GET", "/v1/memory/home"), ("GET", "/v1/memory"), ("DELETE", "/v1/memory/home/" + note), ("POST", "/mcp", call):
        expect(b"only the user that runs the node" in request_as(NOBODY, node, *words)[1], str(words))
    expect(b"private text" in request(node.gateway, "GET", "/v1/memory/home")[1], "the node's user needs a key")
    expect(request(node.gateway, "GET", "/v1/memory/home", headers={"X-Forwarded-For": "10.0.0.9"})[0] == 403, "a proxy passes for the user")


@check
def users_share_no_cache(lab):
    stub = engine(lab)
    node = machine(lab, "n1", stub, settings="cache_size_mb = 1")
    await_status(node, 200)
    for _ in range(2):
        request(node.gateway, "POST", "/v1/chat/completions", json.dumps(secret()))
    expect(not json.loads(request_as(NOBODY, node, "GET", "/status")[1])["recent"], "it sees the owner's requests")
    request_as(NOBODY, node, "POST", "/v1/chat/completions", secret())
    expect(sum(b"a secret" in call.raw for call in stub.calls) == 2, "it can confirm a guess")


@check
def a_closed_socket_does_not_pass_for_roots(lab):
    node = machine(lab, "n1")
    note = add(node, "private text")
    for _ in range(30):
        with socket_of() as connection:
            connection.connect(("127.0.0.1", node.gateway))
            connection.sendall(f"DELETE /v1/memory/home/{note} HTTP/1.1\r\nHost: localhost\r\n\r\n".encode())
    add(node, "later")
    expect(notes(node) == ["later", "private text"], "the note is deleted")


@check
def s5_another_user_cannot_pose_as_a_model_server(lab):
    genuine = server_of(lab, 999, lab.port())
    node = machine(lab, "n1", genuine)
    await_status(node, 200)
    genuine.close()
    impostor = server_of(lab, 1001, genuine.port)
    expect(ask(node, **secret()).status != 200 and not has_seen(impostor, "a secret"), "it takes over the port")
    node.stop()
    node.start()
    expect(until(lambda: node.enr("doctor").says("belongs to another user")), "nothing says why")
    reload(node, provider("mine", impostor.url))
    await_status(node, 200)


@check
def s7_clients_without_a_key_cannot_lock_others_out(lab):
    node = machine(lab, "n1", settings="require_key = true")
    key = add_key(node, "reader")
    node.stop()
    node.start(command=["prlimit", "--nofile=250:250", ENR, "node", *node.config_option()])  # 100 connections
    for source in 77, 78:
        for _ in range(70):
            connect(lab, node.gateway, "POST /v1/embeddings HTTP/1.1\r\nHost: x\r\nContent-Length: 9\r\n\r\n", f"127.0.0.{source}")
            node.status()
    expect(request(node.gateway, "GET", "/v1/models", headers={"Authorization": "Bearer " + key})[0] == 200, "no room")


@check
def s8_and_s9_web_pages_reach_neither_notes_nor_spirits(lab):
    node = machine(lab, "n1", settings='allowed_origins = ["http://app.example"]')
    add(node, "private text")
    deploy(node, project(lab, "door", '"ran"', "[triggers]\nhttp = true"))
    hosts = "portal.internal", "printer", "[::ffff:7f00:1]", "0.0.0.0", "127.1", "localhost.example"
    foreign = [{"Host": f"{host}:{node.gateway}"} for host in hosts]
    foreign += [{"Origin": "http://localhost:3000"}, {"Sec-Fetch-Site": "same-site"}, {"Sec-Fetch-Site": "cross-site"}]
    for path in "/v1/memory/home", "/spirits/door":
        for headers in {}, {"Origin": "http://app.example"}, {"Sec-Fetch-Site": "none"}, *foreign:
            status = request(node.gateway, "GET", path, headers=headers)[0]
            expect(status == (403 if headers in foreign else 200), f"{status} for {path} with {headers}")


@check
def s14_notes_in_json_have_no_control_characters(lab):
    node = machine(lab, "n1")
    add(node, "a\u009b31mb")
    call = {"jsonrpc": "2.0", "id": 1, "method": "tools/call", "params": {"name": "list_notes", "arguments": {"space": "home"}}}
    for text in does(node, "memory", "list", "home", "--json").stdout, request(node.gateway, "POST", "/mcp", json.dumps(call))[1].decode():
        expect("31mb" in text and "\u009b" not in text, repr(text))


@check
def a_gateway_on_the_lan_still_serves_its_own_machine(lab):
    port = lab.port()
    lab.found(f'[gateway]\naddress = "0.0.0.0:{port}"\ndiscover_ports = []')
    for path, headers, status in (("/v1/models", {}, 200), ("/v1/models", {"X-Forwarded-For": "10.0.0.9"}, 401),
                                  ("/v1/models", {"Host": f"0.0.0.0:{port}"}, 403),
                                  ("/api/tags", {"Origin": "app://obsidian.md"}, 200),
                                  ("/v1/memory/home", {"Origin": "app://obsidian.md"}, 403)):
        expect(request(port, "GET", path, headers=headers)[0] == status, f"{path} with {headers}")


@check
def a_server_that_needs_a_key_is_explained(lab):
    public, private = engine(lab, lambda call: call.whole(401, {})), engine(lab)
    private.listing = lambda call: call.whole(401, {})
    node = machine(lab, "n1", public, private)
    expect(until(lambda: b"key_file" in ask(node).raw), "the error has no remedy")
    expect(until(lambda: node.enr("doctor").says(f"{private.port} asks for an API key")), "the doctor has no hint")


@check
def the_doctor_warns_about_the_root_key(lab):
    node = machine(lab, "n1")
    expect(does(node, "doctor").says("root key is still in"), "no warning")
    node.path("root.key").unlink()
    expect(not does(node, "doctor").says("WARNING"), "a needless warning")


@check
def the_doctor_warns_about_keys_without_tls(lab):
    node = lab.found(f'[gateway]\naddress = "0.0.0.0:{lab.port()}"\ndiscover_ports = []')
    expect(does(node, "doctor").says("without TLS"), "no warning")


main()
