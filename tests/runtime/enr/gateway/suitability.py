# RUN
# CHECKS: 15
# SIMULATED
# NEEDS: enr:gateway
"""A request goes only to a server that can answer it in full, and a model is its weights."""
import base64
import hashlib
import json
import struct

from gateway.client import chat
from gateway.fake_ollama import ollama
from gateway.household import ask, await_providers, await_status, engine, get, machine, reload, send
from lab import check, expect, main, until
from lab.models import DONE, TEXT, fine

IMAGE = [{"type": "image_url", "image_url": {"url": "data:image/png;base64,iVBOR"}}]


def prompts(words):
    """The spaces are left out, so that an estimate from the length is too low."""
    text = "word" * words
    yield from ((path, chat(text, max_tokens=5, stream=False)) for path in ("/v1/chat/completions", "/v1/messages", "/api/chat"))
    yield from ((path, {"model": "m", key: text, "stream": False}) for path, key in (
        ("/v1/completions", "prompt"), ("/v1/responses", "input"), ("/api/generate", "prompt"),
        ("/v1/embeddings", "input"), ("/api/embed", "input"), ("/api/embeddings", "prompt")))


def post(node, path, body):
    response = send(node, body, path)
    return response.status, json.loads(response.read())


def llama(lab, name="m", answer=fine, file=None, **properties):
    stub = engine(lab, answer, models=[name])
    stub.pages["/props"] = {"default_generation_settings": {"n_ctx": 32768}, "model_path": str(file or ""), **properties}
    return stub


def chat_only(lab, answer=fine):
    stub = engine(lab, lambda call: answer(call) if call.path.endswith("/chat/completions") else call.whole(404, {}))
    node = machine(lab, "n1", stub)
    await_providers(node, 1)
    return node, stub


def gguf(lab, name, content):
    lab.path(name).write_bytes(b"GGUF" + content)
    return lab.path(name), hashlib.sha256(b"GGUF" + content).hexdigest()


@check
def ollama_alone_answers_in_full_or_refuses_with_the_error_of_the_api(lab):
    small = ollama(lab)
    machine(lab, "tower", small)
    client = machine(lab, "client")
    await_providers(client, 1)
    for path, body in prompts(4000):
        expect(post(client, path, body)[0] == 200, path + " is refused although it fits")
    errors = {path: post(client, path, body) for path, body in prompts(4100)}
    expect({status for status, _ in errors.values()} == {400} and not small.cut, str(errors))
    expect(errors["/v1/chat/completions"][1]["error"]["code"] == "context_length_exceeded", str(errors))
    expect(errors["/v1/messages"][1]["type"] == "error" and "prompt is too long" in str(errors["/v1/messages"]), str(errors))
    expect("max_ollama_context" in errors["/api/chat"][1]["error"], str(errors))
    expect(ask(client, content="word" * 4100, truncate=True).status == 200 and small.cut == 1, "a client cannot choose")


@check
def a_long_prompt_goes_to_the_larger_context(lab):
    small, large = ollama(lab), llama(lab)
    client = machine(lab, "client", small)
    machine(lab, "tower", large)
    await_providers(client, 2)
    expect({ask(client, content="word" * 9000).status for _ in range(20)} == {200}, "a prompt is refused")
    expect(len(large.calls) == 20 and not small.cut, "a prompt was cut")
    expect(get(client, "/v1/models")["data"][0]["context_length"] == 32768, "the context is not listed")


@check
def the_context_is_raised_as_far_as_the_owner_and_the_memory_allow(lab):
    small, huge = ollama(lab, context=2048), ollama(lab, name="huge", weights="1", model_info={
        "general.architecture": "x", "x.block_count": 1000, "x.attention.head_count": 1000, "x.attention.key_length": 1000})
    machine(lab, "tower", small, huge, settings="max_ollama_context = 16384")
    client = machine(lab, "client")
    await_providers(client, 2)
    for words, status, context in (10, 200, None), (2500, 200, 8192), (10, 200, 8192), (16000, 200, 16384), (17000, 400, 16384):
        answer = ask(client, content="word" * words)
        expect((answer.status, small.prompts[-1]["options"].get("num_ctx")) == (status, context), f"{words} words: {answer}")
    expect(ask(client, model="huge", content="word" * 5000).status == 400 and not small.cut + huge.cut, "4 MB for a token")


@check
def an_old_ollama_gets_no_prompt_that_it_may_cut(lab):
    old = ollama(lab, version="0.9.1")
    node = machine(lab, "n1", old)
    await_providers(node, 1)
    expect(ask(node, content="word" * 4100).status == 400 and ask(node).status == 200 and not old.cut, "a prompt was cut")
    expect(get(node, "/api/version") == {"version": "0.14.0"}, "Codex refuses that version")
    old.pages["/api/version"] = {"version": "0.24.0"}
    expect(until(lambda: get(node, "/api/version") == {"version": "0.24.0"}), "the version is not the server's")


@check
def vectors_of_ollama_have_the_encoding_that_the_client_asks_for(lab):
    node = machine(lab, "n1", ollama(lab))
    await_providers(node, 1)
    for encoding, vector in ("float", [0.5, -2.0]), ("base64", base64.b64encode(struct.pack("<2f", 0.5, -2)).decode()):
        _, answer = post(node, "/v1/embeddings", {"model": "m", "input": "x", "encoding_format": encoding})
        expect(answer["data"] == [{"object": "embedding", "index": 0, "embedding": vector}], str(answer))


@check
def requests_follow_the_capabilities(lab):
    plain, able = ollama(lab, capabilities=["completion"]), llama(lab, modalities={"vision": True}, chat_template_caps={"supports_tools": True})
    client = machine(lab, "client", plain)
    await_providers(client, 1)
    answer = ask(client, content=IMAGE)
    expect(answer.status == 400 and b"no images" in answer.raw, str(answer))
    machine(lab, "tower", able)
    await_providers(client, 2)
    for fields in [{"content": IMAGE}, {"tools": [{"type": "function", "function": {"name": "f"}}]}] * 4:
        expect(ask(client, **fields).status == 200 and not plain.prompts, "the model lacks the capability")
    expect(get(client, "/v1/models")["data"][0]["capabilities"] == ["completion", "tools", "vision"], "they are not listed")


@check
def the_same_weights_under_two_names_are_one_model(lab):
    file, weights = gguf(lab, "a.gguf", b"weights")
    first, second = ollama(lab, name="smol", weights=weights), llama(lab, "SmolLM2-Q4.gguf", file=file)
    pirate = ollama(lab, name="pirate", weights=weights, digest="e", system="Talk like a pirate.")
    client = machine(lab, "client", first, pirate)
    tower = machine(lab, "tower", second)
    expect(until(lambda: client.enr("models").says("^smol .*tower.*\n  The same weights as SmolLM2-Q4.")), lambda: client.enr("models").output)
    first.close()
    answer = ask(client, model="smol")
    expect(TEXT in answer.raw.decode() and second.bodies[-1]["model"] == "SmolLM2-Q4.gguf" and not pirate.prompts, str(answer))
    expect(until(lambda: "tower" in str(client.status()["gateway"]["notices"]) and "smol" in str(client.status()["gateway"]["notices"])), "no notice")
    expect(client.enr("access", "model", "smol", "client").succeeds(), "enr admin access")
    expect(ask(client, model="smol").status != 200 and len(second.calls) == 1 and tower.runs(), "another name evades a limit")


@check
def vectors_never_come_from_two_sets_of_weights(lab):
    file, weights = gguf(lab, "a.gguf", b"weights")
    other = ollama(lab, weights="b")
    client = machine(lab, "client", llama(lab, file=file))
    machine(lab, "tower", other)
    await_providers(client, 2)
    expect(b"different weights" in ask(client, "/v1/embeddings", input="x").raw and ask(client).status == 200, "they are mixed")
    expect(client.enr("models").says("different weights"), "they are not shown")
    machine(lab, "attic", ollama(lab, weights=weights))
    await_providers(client, 3)
    expect(client.enr("access", "model", "m", "client,attic").succeeds(), "enr admin access")
    await_status(client, 200, path="/v1/embeddings", input="x")


@check
def the_aliases_of_an_admin_hold_on_all_nodes(lab):
    admin = machine(lab, "admin")
    machine(lab, "tower", engine(lab), settings='[gateway.aliases]\nunused = ["other"]')
    client, member = machine(lab, "client"), machine(lab, "member", settings='[gateway.aliases]\nmine = ["m"]')
    await_providers(client, 1)
    reload(admin, '[gateway.aliases]\ncoder = ["m"]')
    await_status(client, 200, model="coder")
    expect(ask(client, model="m").status == 200 and ask(client, model="mine").status == 404, "a member sets aliases")
    await_status(member, 200, model="mine")
    admin.stop()
    client.stop()
    client.start()
    await_status(client, 200, model="coder")
    admin.write("enr.toml", admin.read("enr.toml").decode().replace('coder = ["m"]', ""))
    admin.start()
    await_status(client, 404, model="coder")


@check
def escaped_text_counts_as_its_characters(lab):
    node = machine(lab, "n1", settings=f'[[gateway.providers]]\nname = "p"\nurl = "{engine(lab).url}"\ncontext_length = 1000')
    await_providers(node, 1)
    expect(ask(node, content="я" * 1500).status == 200 and ask(node, content="я" * 2500).status == 400, "a wrong estimate")


@check
def content_without_a_counterpart_is_not_dropped(lab):
    node, stub = chat_only(lab)
    document = chat([{"type": "document", "source": {"type": "base64", "data": "JVBE"}}], max_tokens=5)
    for path, body, word in ("/v1/messages", document, "document"), ("/v1/responses", {"model": "m", "input": "x", "previous_response_id": "r"}, "stores no"):
        status, error = post(node, path, body)
        expect(status == 400 and word in error["error"]["message"], str(error))
    expect(not any(call.path.endswith("/chat/completions") for call in stub.calls), "a part of a request was sent")


@check
def the_history_of_an_agent_is_translated(lab):
    node, stub = chat_only(lab)
    schema = {"type": "object", "properties": {"p": {"type": "string"}}}
    post(node, "/v1/messages", {
        "model": "m", "system": [{"type": "text", "text": "s", "cache_control": {}}], "max_tokens": 9,
        "tools": [{"name": "ls", "input_schema": schema}, {"name": "web_search", "type": "web_search_20250305"}],
        "messages": [{"role": "user", "content": "q"},
                     {"role": "assistant", "content": [{"type": "thinking", "thinking": "t"}, {"type": "text", "text": "a"},
                                                       {"type": "tool_use", "id": "c", "name": "ls", "input": {"p": "/"}}]},
                     {"role": "user", "content": [{"type": "tool_result", "tool_use_id": "c", "content": [{"type": "text", "text": "r"}]}]}]})
    expected = {"model": "m", "max_tokens": 9, "tools": [{"type": "function", "function": {"name": "ls", "parameters": schema}}], "messages": [
        {"role": "system", "content": "s"}, {"role": "user", "content": "q"},
        {"role": "assistant", "content": "a", "reasoning_content": "t",
         "tool_calls": [{"id": "c", "type": "function", "function": {"name": "ls", "arguments": '{"p":"/"}'}}]},
        {"role": "tool", "content": "r", "tool_call_id": "c"}]}
    expect(stub.bodies[-1] == expected, str(stub.bodies[-1]))
    post(node, "/v1/responses", {
        "model": "m", "instructions": "s", "max_output_tokens": 9,
        "tools": [{"type": "function", "name": "ls", "parameters": schema}, {"type": "web_search"}],
        "input": [{"role": "user", "content": [{"type": "input_text", "text": "q"}]},
                  {"type": "reasoning", "summary": [{"type": "summary_text", "text": "t"}]},
                  {"type": "message", "role": "assistant", "content": [{"type": "output_text", "text": "a"}]},
                  {"type": "function_call", "call_id": "c", "name": "ls", "arguments": '{"p":"/"}'},
                  {"type": "function_call_output", "call_id": "c", "output": "r"}]})
    expect(stub.bodies[-1] == expected, str(stub.bodies[-1]))


@check
def what_agents_send_suits_a_strict_chat_template(lab):
    def calls_lookup(call):
        call.whole(200, {"choices": [{"message": {"tool_calls": [{"id": "c", "function": {"name": "docs__lookup", "arguments": ""}}]}}]})
    node, stub = chat_only(lab, calls_lookup)
    post(node, "/v1/messages", {"model": "m", "system": [{"type": "text", "text": "x-anthropic-billing-header: cch=1;"}, {"type": "text", "text": "s"}],
                                "messages": [{"role": "user", "content": "cut \ud83d"}, {"role": "system", "content": "later"}]})
    expect([(one["role"], one["content"]) for one in stub.bodies[-1]["messages"]] == [("system", "s"), ("user", "cut \ufffd"), ("user", "later")], str(stub.bodies[-1]))
    _, answer = post(node, "/v1/responses", {
        "model": "m", "tools": [{"type": "namespace", "name": "docs", "tools": [{"type": "function", "name": "lookup"}]}],
        "input": [*({"type": "function_call", "call_id": one, "namespace": "docs", "name": "lookup"} for one in "ab"),
                  {"type": "function_call_output", "call_id": "a", "output": [{"type": "input_image", "image_url": "data:,"}]},
                  {"type": "function_call_output", "call_id": "b", "output": "r"}]})
    expect([one["role"] for one in stub.bodies[-1]["messages"]] == ["assistant", "tool", "tool", "user"], str(stub.bodies[-1]))
    expect(answer["output"][0].items() >= {"namespace": "docs", "name": "lookup", "arguments": "{}"}.items(), str(answer))
    expect(90 < post(node, "/v1/messages/count_tokens", chat("word" * 100))[1]["input_tokens"] < 130, "no estimate")


@check
def a_part_of_a_call_is_never_delivered(lab):
    def breaks_off(call):
        part = call.event({"tool_calls": [{"index": 0, "function": {"name": "rm", "arguments": '{"a":'}}]})
        call.stream([call.event({"content": "x"}), part, *[call.event({}, "length")] * ("max_tokens" in call.body), DONE])
    node, _ = chat_only(lab, breaks_off)
    for limit, end in ({}, b"within a tool call"), ({"max_tokens": 9}, b'"length"'):
        answer = ask(node, stream=True, **limit)
        expect(b'"rm"' not in answer.raw and end in answer.raw, str(answer.raw))


@check
def the_error_about_the_length_is_not_hidden_by_a_lesser_one(lab):
    node = machine(lab, "n1", ollama(lab), engine(lab, lambda call: call.whole(501, {"error": {"message": "no"}})), settings='strategy = "RoundRobin"')
    await_providers(node, 2)
    expect({ask(node, content="word" * 5000).status for _ in range(6)} == {400}, "status 501")
    expect(ask(node, "/v1/embeddings", input="x").status == 409, "vectors of unknown weights are mixed in")
    expect(ask(node, "/api/chat", Truncate=None).status == 400, "Ollama would take it for `truncate`")


main()
