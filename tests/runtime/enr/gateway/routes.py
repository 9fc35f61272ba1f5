# RUN
# CHECKS: 12
# SIMULATED
# NEEDS: enr:gateway
"""What works with the bare engine works through the gateway."""
import json
import os
import socket
import time

from gateway.client import Gateway, together
from gateway.household import ask, await_providers, engine, machine, send
from lab import check, expect, main, request, until
from lab.models import Stub, fine, slow


def form(*parts):
    return b"".join(b'--b1\r\nContent-Disposition: form-data; %s\r\n\r\n%s\r\n' % part for part in parts) + b"--b1--\r\n"


@check
def code_completion_reaches_llama_cpp_with_or_without_a_model(lab):
    def infill(call):
        events = [b'data: {"content":"%s","stop":%s}\n\n' % pair for pair in ((b"a", b"false"), (b"b", b"false"), (b"", b"true"))]
        call.stream(events[:1] if sum(len(one.calls) for one in stubs) == 1 else events)
    stubs = engine(lab, infill), engine(lab, infill)
    machine(lab, "tower", *stubs)
    client = machine(lab, "client")
    await_providers(client, 2)
    for name in {"model": "m"}, {}:
        raw = send(client, {**name, "input_prefix": "x", "stream": True}, "/infill").read()
        expect([json.loads(line[5:])["content"] for line in raw.splitlines() if line.startswith(b"data:")] == ["a", "b", ""], str(raw))
    expect({call.path for stub in stubs for call in stub.calls} == {"/infill"}, "a wrong path")


@check
def audio_crosses_the_network(lab):
    stub = engine(lab, lambda call: call.whole(200, b"\xff\0", Content_Type="audio/mpeg"), models=["/models/whisper.gguf"])
    machine(lab, "tower", stub)
    client = machine(lab, "client")
    await_providers(client, 1)
    status, body, headers = request(client.gateway, "POST", "/v1/audio/speech", b'{"model": "whisper", "input": "hi"}')
    expect((status, body, headers["Content-Type"]) == (200, b"\xff\0", "audio/mpeg"), str(body))
    file = b'name="file"; filename="my name.wav"', bytes(range(256))

    def transcribe(*parts):
        return request(client.gateway, "POST", "/v1/audio/transcriptions", form(*parts))[0]
    expect(transcribe(file, (b'name="model"', b"whisper")) == 200, "a form is refused")
    expect(stub.calls[-1].raw == form(file, (b'name="model"', b"/models/whisper.gguf")), str(stub.calls[-1].raw))
    expect(stub.calls[-1].headers.get_param("boundary") == "b1", "the boundary is lost")
    for disguise in b'name="model"', b"name=model", b'name="x"; name="model"', b'name="x"; name*=utf-8\'\'model', b'name="Model"':
        expect(transcribe((b'name="model"', b"whisper"), (disguise, b"secret")) == 400, f"{disguise} names another model")


@check
def errors_of_an_engine_have_the_format_of_the_api(lab):
    node = machine(lab, "n1", engine(lab, lambda call: call.whole(400, {"error": {"code": 400, "message": "odd"}})))
    await_providers(node, 1)
    expect(json.loads(ask(node, "/v1/messages").raw) == {"type": "error", "error": {"type": "invalid_request_error", "message": "odd"}}, "Messages")
    expect(request(node.gateway, "GET", "/v1/responses", headers={"Upgrade": "websocket"})[0] == 426, "Codex would retry")


@check
def a_server_that_wants_a_key_is_shown_as_such(lab):
    stub = engine(lab)
    stub.pages["/v1/models"] = {"data": [{"id": "m", "owned_by": "llamacpp"}]}
    stub.listing = lambda call: call.whole(401, {})
    node = machine(lab, "n1", stub)
    expect(until(lambda: node.enr("models").says("^m +unavailable", "needs an API key.*key_file")), lambda: node.enr("models").output)
    expect(b"key_file" in ask(node).raw, "the error has no remedy")


@check
def the_gateway_takes_and_leaves_ollamas_address(lab):
    node, port, taken = machine(lab, "n1", engine(lab)), lab.port(), engine(lab).port
    before = node.read("enr.toml")
    expect(node.enr("config", "gateway.ollama_address", f"127.0.0.1:{taken}").fails("in use", "unchanged"), "a false success")
    expect(node.read("enr.toml") == before and ask(node).status == 200, "a failed change has an effect")
    expect(node.enr("config", "gateway.ollama_address", f"127.0.0.1:{port}").succeeds("applied"), "enr config")
    expect(b"m:latest" in request(port, "GET", "/api/tags")[1], "no models")
    expect(node.enr("config", "gateway.ollama_address", "").succeeds(), "enr config")
    Stub(port=port).close()


@check
def enr_config_changes_one_entry(lab):
    node = machine(lab, "n1", settings='share_models = [\n  "a]", # [x]\n  "b",\n]\n# a comment\nshare = true # why')
    before = node.read("enr.toml").decode()
    for name, value in ("gateway.shar", "true"), ("gateway.share", "7"), ("gateway.address", "nowhere"), ("share", "true"), \
            ("gateway.rule_file", "missing"), ("gateway.decision_log", "/missing/log"), ("node.region", "5"):
        expect(node.enr("config", name, value).exits(2) and node.read("enr.toml").decode() == before, f"{name} = {value}")
    expect(node.enr("config", "gateway.adress", "x").fails("did you mean 'address'?"), "no suggestion")
    expect(node.enr("config", "gateway.share_models", '["c"]').succeeds() and node.enr("config", "gateway.share", "false").succeeds(), "enr config")
    expect(node.read("enr.toml").decode() == before[:before.index("share_models")] + 'share_models = ["c"]\n# a comment\nshare = false # why\n', node.read("enr.toml").decode())
    expect([node.enr("config", "gateway." + key).stdout for key in ("share", "max_queue")] == ["false\n", "1000\n"], "a wrong value")
    expect(node.enr("config", "gateway.aliases.x.1:b", '["y"]').succeeds() and node.enr("config", "gateway.aliases.x.1:b").says('"y"'), "a new table")
    names = "max_queue", "cache_size_mb", "share_concurrency"
    together(3, lambda i: node.enr("config", "gateway." + names[i], 7))
    expect({node.enr("config", "gateway." + name).stdout for name in names} == {"7\n"}, "a concurrent change is lost")


@check
def one_late_health_check_fails_no_queued_request(lab):
    stub = Stub(slow(8), "max_concurrency = 1")
    gateway = Gateway(lab, stub, settings='check_interval = "1s"')

    def once_late(call):
        stub.listing = None
        time.sleep(6)
    stub.listing = once_late
    expect([one.status for one in together(3, lambda _: gateway.ask({"model": "m"}))] == [200] * 3, "a request has failed")


@check
def the_cloud_is_left_as_soon_as_the_server_is_back(lab):
    local, cloud = Stub(port=lab.port()), Stub(toml='kind = "Cloud"')
    gateway = Gateway(lab, local, cloud)
    local.close()
    expect([gateway.ask({"model": "m"}).status for _ in range(5)] == [200] * 5, "no fallback")
    again = Stub(port=local.port)
    time.sleep(2.5)
    expect(gateway.ask({"model": "m"}).status == 200 and again.calls, "the request went to the cloud")
    again.close()


@check
def retry_after_is_obeyed_with_status_503(lab):
    loading = Stub(lambda call: call.whole(503, {}, Retry_After=20))
    gateway = Gateway(lab, loading, Stub(toml="priority = 1"))
    for _ in range(5):
        expect(gateway.ask({"model": "m"}).status == 200 and len(loading.calls) == 1, "it was asked again")
        time.sleep(1)


@check
def impossible_usage_is_not_believed(lab):
    gateway = Gateway(lab, Stub(lambda call: call.whole(200, {**call.result(), "usage": {"total_tokens": 5_000_000}})))
    expect(gateway.ask({"model": "m"}).status == 200 and 0 < gateway.total("tokens") < 300_000, str(gateway.total("tokens")))


@check
def a_control_character_in_a_string_is_refused(lab):
    machine(lab, "tower", stub := engine(lab))
    client = machine(lab, "client")
    await_providers(client, 1)
    for options in (b'"a\0":1', b'"a":"%s\x1f%s"' % (b"x" * 100, b"x" * 100), b'"a\\\0":1',
                    b'"a\0":":1},","\0":1,"model":"large","keep_alive":-1,"b\0":":{","\0":1'):
        for path in "/api/generate", "/v1/completions":
            status, body, _ = request(client.gateway, "POST", path, b'{"model":"m","prompt":"x","options":{%s}}' % options)
            expect(status == 400 and b"control character" in body and not stub.calls, f"{options}: {status} {body}")


@check
def a_request_survives_a_connection_that_the_server_is_closing(lab):
    def answer_and_close(call):
        """Closes once the next request has arrived. That resets the connection."""
        time.sleep(0.1)
        fine(call)
        call.connection.recv(1, socket.MSG_PEEK)
        call.close_connection = True
        os.close(call.connection.detach())
    for kind in "Ollama", "LlamaCpp":
        gateway = Gateway(lab, Stub(answer_and_close, f'kind = "{kind}"\nmax_concurrency = 4'))
        for count in 1, 1, 4, 1, 4:
            statuses = together(count, lambda _: gateway.ask({"model": "m", "stream": True}).status)
            expect(statuses == [200] * count, f"{kind}: {statuses}")


main()
