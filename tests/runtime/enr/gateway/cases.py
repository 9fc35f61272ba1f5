# RUN
# CHECKS: 55
# LONG
# SIMULATED
# NEEDS: enr:gateway
"""Situations that operators of other gateways have reported."""
import json
import socket
import subprocess
import threading
import time

from gateway.client import ANN, BOB, KEYS, PRICE, Answer, Gateway, chat, together
from lab import ENR, TIMEOUT_S, check, main, until
from lab.models import DONE, TEXT, WORDS, Stub, dies_after, dies_at_once, fine, silent, slow


def error_event(code=500):
    return b"data: %s\n\n" % json.dumps({"error": {"message": "the engine has died", "code": code}}).encode()


# ---- A. Accounting ----

@check
def a1_stream_without_include_usage_is_charged(lab):
    gateway = Gateway(lab, Stub(toml=PRICE), keys=KEYS)
    answers = [gateway.ask(chat(stream=True), headers=ANN) for _ in range(10)]
    served, credits = sum(a.status == 200 for a in answers), gateway.total("credits")
    assert served <= 3 and credits >= 85, f"a budget for 2 answers gave {served}; {credits} credits were charged"
    assert all(event["choices"] for event in answers[0].events), "a usage chunk that the client did not ask for"


@check
def a2_hanging_up_before_the_usage_chunk_is_charged(lab):
    gateway = Gateway(lab, Stub(lambda c: (c.stream(c.events()[:-2], end=False), silent(c)), PRICE),
                      keys=KEYS)
    connection = gateway.send(chat(stream=True, stream_options={"include_usage": True}), headers=ANN)
    response = connection.getresponse()
    while b'"stop"' not in response.readline():
        pass
    response.close(), connection.close()
    assert until(lambda: gateway.total("credits") >= 85), \
        f"the client has the whole text; {gateway.total('credits')} credits were charged"


@check
def a3_concurrent_requests_keep_the_budget(lab):
    gateway = Gateway(lab, Stub(slow(0.1), PRICE + "\nmax_concurrency = 2"), keys=KEYS)
    together(30, lambda _: gateway.ask(chat(max_tokens=20), headers=ANN))
    credits = gateway.total("credits")
    assert 0 < credits <= 300 + 2 * 170, f"{credits} credits were spent of a budget of 300, with 2 slots"


@check
def a4_usage_is_found_before_a_long_field(lab):
    stub = Stub(lambda c: c.whole(200, {**c.result(), "prompt_token_ids": list(range(900))}), PRICE)
    gateway = Gateway(lab, stub)
    gateway.ask(chat())
    assert gateway.total("credits") == 170, f"{gateway.total('credits')} credits instead of 170"


@check
def a5_disconnecting_before_any_output_costs_the_prompt(lab):
    stub, body = Stub(silent, PRICE), chat()
    gateway = Gateway(lab, stub, keys=KEYS)
    connection = gateway.send(body, headers=ANN)
    assert until(lambda: stub.calls)
    connection.close()
    assert until(lambda: gateway.total("credits") == len(json.dumps(body)) // 4), gateway.total("credits")


@check
def a6_a_batch_is_not_charged_as_its_first_prompt(lab):
    response = {"choices": [{"text": "x" * 400}] * 3, "usage": {"total_tokens": 7}}
    gateway = Gateway(lab, Stub(lambda c: c.whole(200, response), PRICE))
    gateway.ask({"model": "m", "prompt": ["a", "b", "c"]}, "/v1/completions")
    assert gateway.total("credits") >= 300, f"{gateway.total('credits')} credits for 1,200 bytes"


@check
def a7_every_limit_is_reserved(lab):
    for limits in {"n_predict": 1000}, {"n": 1000}, {"max_completion_tokens": 2**64 - 1}:
        stub = Stub(lambda c: (time.sleep(0.2), c.whole(200, {"usage": {"total_tokens": 1000}})), PRICE)
        gateway = Gateway(lab, stub, keys=KEYS)
        together(4, lambda _: gateway.ask(chat("hi", max_tokens=1, **limits), headers=ANN))
        assert len(stub.calls) == 1, f"{len(stub.calls)} requests with {limits}"


@check
def a8_an_error_does_not_reveal_unpaid_output(lab):
    stub = Stub(lambda c: c.whole(500, {"error": {"message": "Failed to parse: " + TEXT}}), PRICE)
    answer = Gateway(lab, stub, keys=KEYS).ask(chat(), headers=ANN)
    assert answer.status >= 500 and TEXT.encode() not in answer.raw, answer


# ---- B. How an answer ends ----

@check
def b1_error_event_before_any_text_goes_to_another_provider(lab):
    gateway = Gateway(lab, Stub(lambda c: c.stream([error_event(), DONE])),
                      Stub(toml="priority = 1"))
    answer = gateway.ask(chat(stream=True))
    assert answer.good and gateway.total("failures") == 1, f"{answer}; {gateway.total('failures')} failures counted"


@check
def b2_a_stream_with_an_error_is_not_cached(lab):
    stub = Stub(lambda c: c.stream([*c.events()[:4], error_event(), DONE]))
    gateway = Gateway(lab, stub, settings="cache_size_mb = 1")
    gateway.ask(chat(stream=True))
    stub.answer = fine
    answer = gateway.ask(chat(stream=True))
    assert answer.good, f"the provider is well again, but: {answer}; X-Enr-Cache: {answer.header('X-Enr-Cache')}"


@check
def b3_done_without_a_space_ends_a_stream(lab):
    stub = Stub(lambda c: c.stream([e.replace(b"data: ", b"data:") for e in c.events()]))
    gateway = Gateway(lab, stub)
    answer = gateway.ask(chat(stream=True))
    assert answer.good and not gateway.total("failures"), f"{answer}; {gateway.total('failures')} failures counted"


@check
def b4_an_empty_stream_goes_to_another_provider(lab):
    answer = Gateway(lab, Stub(lambda c: c.stream([])),
                     Stub(toml="priority = 1")).ask(chat(stream=True))
    assert answer.good, answer


# ---- C. Continuing a stream ----

def broken_pair(lab):
    return Gateway(lab, Stub(dies_after(8), PRICE),
                   Stub(toml=PRICE + "\npriority = 1\nsupports_prefill = true"))


@check
def c1_a_continued_stream_has_one_id_and_one_role(lab):
    answer = broken_pair(lab).ask(chat(stream=True))
    ids, roles = {event["id"] for event in answer.events}, sum("role" in delta for delta in answer.deltas)
    assert answer.good and len(ids) == roles == 1, f"{len(ids)} ids and {roles} roles; {answer}"


@check
def c2_a_continued_stream_keeps_max_tokens(lab):
    answer = broken_pair(lab).ask(chat(stream=True, max_tokens=10))
    assert answer.text.count("w") <= 10 and not answer.errors, f"max_tokens is 10: {answer}"


@check
def c3_an_answer_with_a_grammar_gets_no_prefill(lab):
    other = Stub(toml="priority = 1\nsupports_prefill = true")
    gateway = Gateway(lab, Stub(dies_after(8)), other)
    gateway.ask(chat(stream=True, grammar='root ::= "{" [a-z]+ "}"'))
    assert len(other.bodies[0]["messages"]) == 1, "the second provider begins the grammar again in the middle of the text"


# ---- D. Health and time limits ----

CLOUD = 'kind = "Cloud"\nfallback_model = "small"'


@check
def d1_a_long_answer_without_a_stream_is_not_silence(lab):
    def writes(call):  # 2 s of steady work; without a stream, no byte comes before the end
        call.stream(call.events(), 0.1) if call.body.get("stream") else slow(2)(call)
    stubs = [Stub(writes), Stub(writes)]
    answer = Gateway(lab, *stubs,
                     settings='idle_timeout = "1s"\nrequest_timeout = "60s"').ask(chat())
    assert answer.status == 200, f"begun and aborted {sum(len(s.calls) for s in stubs)} times: {answer}"


@check
def d2_one_clients_bad_requests_do_not_send_others_to_the_cloud(lab):
    def local(call):
        bad = call.body["messages"][0]["content"] == "bad"
        call.whole(500, {"error": {"message": "this model takes no images"}}) if bad else fine(call)
    gateway = Gateway(lab, Stub(local), Stub(toml=CLOUD, models=["small"]), keys=KEYS)
    together(4, lambda _: gateway.ask(chat("bad"), headers=ANN))
    answer = gateway.ask(chat("private"), headers=BOB)
    assert answer.header("X-Enr-Provider") == "p0", "the local machine is well, and the cloud got the next prompt"


@check
def d3_retry_after_is_respected(lab):
    limited = Stub(lambda c: c.whole(429, {"error": {"message": "slow down"}}, Retry_After=30))
    gateway = Gateway(lab, limited, Stub(toml="priority = 1"))
    assert all(gateway.ask(chat()).status == 200 for _ in range(20))
    assert len(limited.calls) <= 2, f"{len(limited.calls)} of 20 requests went to it after Retry-After: 30"


@check
def d4_a_provider_that_is_starting_gives_503_not_404(lab):
    answer = Gateway(lab,
                     Stub(listing=lambda c: c.whole(503, {"error": {"message": "Loading model"}})),
                     settings='request_timeout = "30s"').ask(chat())
    assert answer.status in (503, 504), answer


@check
def d5_a_request_is_sent_to_one_provider_at_most_twice(lab):
    stub = Stub(slow(0.3), "max_concurrency = 8")
    gateway = Gateway(lab, stub)
    together(8, lambda _: gateway.ask(chat()))  # leaves open connections
    stub.answer = lambda call: (time.sleep(0.1), call.die())  # a worker that crashes on the request
    gateway.ask(chat())
    assert len(stub.calls) <= 8 + 2, f"the provider got the same POST {len(stub.calls) - 8} times"


@check
def d6_a_request_crashes_at_most_three_providers(lab):
    stubs = [Stub(dies_at_once) for _ in range(5)]
    answer = Gateway(lab, *stubs).ask(chat())
    assert answer.status == 502 and sum(bool(s.calls) for s in stubs) == 3, answer


# ---- E. The length of a request ----

@check
def e1_an_image_is_not_counted_as_text(lab):
    image = {"type": "image_url", "image_url": {"url": "data:image/jpeg;base64," + "QUJD" * 75000}}
    gateway = Gateway(lab, Stub(toml="context_length = 32768"))
    answer = gateway.ask(chat([{"type": "text", "text": "What is this?"}, image]))
    assert answer.status == 200, f"a photo of 225 kB: {answer}"


@check
def e2_context_overflow_goes_to_a_larger_provider(lab):
    error = {"error": {"code": 400, "type": "exceed_context_size_error", "n_prompt_tokens": 5000, "n_ctx": 4096,
                       "message": "request (5000 tokens) exceeds the available context size (4096 tokens)"}}
    answer = Gateway(lab, Stub(lambda c: c.whole(400, error)),
                     Stub(toml="priority = 1\ncontext_length = 131072")).ask(chat())
    assert answer.status == 200, answer


# ---- F. Names of models, and who answers ----

OLLAMA = 'kind = "Ollama"'


@check
def f1_a_second_model_key_does_not_get_round_the_list_of_models(lab):
    cloud = Stub(toml='kind = "Cloud"\nmodels = ["small"]')
    Gateway(lab, cloud).ask(
        b'{"model": "small", "messages": [{"role": "user", "content": "Hi"}], "model": "dear"}')
    assert all(body["model"] == "small" for body in cloud.bodies), "only small is configured; the provider ran dear"


@check
def f2_embeddings_have_no_fallback_model(lab):
    busy = Stub(lambda c: c.whole(503, {"error": {"message": "busy"}}), models=["embed"])
    gateway = Gateway(lab, busy, Stub(toml=CLOUD, models=["small"]))
    answer = gateway.ask({"model": "embed", "input": "hi"}, "/v1/embeddings")
    assert answer.status != 200, f"vectors of another model: {answer}"


@check
def f4_a_cold_model_is_loaded_on_one_machine(lab):
    stubs = [Stub(lambda c: (c.server.loaded.append("m"), fine(c)), OLLAMA) for _ in range(3)]
    gateway = Gateway(lab, *stubs)
    for i in range(15):
        gateway.ask(chat(f"question {i}"))
    assert sum(bool(s.calls) for s in stubs) == 1, f"15 requests, one at a time: {[len(s.calls) for s in stubs]}"


@check
def f5_a_conversation_stays_on_one_machine(lab):
    gateway, body, names = Gateway(lab, Stub(), Stub(), Stub()), chat(), []
    for i in range(20):
        names.append(gateway.ask(body).header("X-Enr-Provider"))
        body["messages"] += [{"role": "assistant", "content": TEXT}, {"role": "user", "content": f"And {i}?"}]
    assert len(set(names)) == 1, names


@check
def f7_the_names_of_one_model_fail_over(lab):
    names = ["tiny:latest", "/models/Tiny.gguf", "tiny-q8"]
    stubs = [Stub(lambda c: c.whole(404, {"error": "gone"}), models=[name]) for name in names]
    gateway = Gateway(lab, *stubs, settings='aliases = { tiny = ["tiny-q8"] }')
    assert [model["id"] for model in json.loads(gateway.get("/v1/models"))["data"]] == ["tiny"]
    for name in "tiny", *names:
        gateway.ask(chat(model=name))
    assert [[body["model"] for body in stub.bodies] for stub in stubs] == [[name] * 4 for name in names]


@check
def f8_only_keys_that_allow_it_reach_the_cloud(lab):
    cloud = Stub(toml=CLOUD, models=["small"])
    gateway = Gateway(lab, cloud, keys=KEYS)
    assert [gateway.ask(chat(model=name), headers=ANN).status for name in ("m", "small")] == [404, 403]
    assert not cloud.calls and gateway.ask(chat(), headers=BOB).status == 200


@check
def f6_one_model_can_be_retrieved(lab):
    answer = Gateway(lab, Stub(models=["org/m:8b"])).ask(None, "/v1/models/org/m:8b", "GET")
    assert answer.status == 200 and json.loads(answer.raw)["id"] == "org/m:8b", answer


# ---- G. Clients must not see each other ----

@check
def g1_the_cache_is_separate_for_each_key(lab):
    gateway = Gateway(lab, Stub(), settings="cache_size_mb = 1", keys=KEYS)
    gateway.ask(chat(), headers=ANN)
    assert not gateway.ask(chat(), headers=BOB).header("X-Enr-Cache"), "bob got the answer of ann, marked as a hit"


# ---- H. HTTP ----

@check
def h1_http_proxy_is_not_used_for_this_machine(lab):
    proxy = Stub()
    lab.cleanups.append(proxy.close)
    environment = {"http_proxy": proxy.url[:-3], "no_proxy": "", "NO_PROXY": ""}
    Gateway(lab, Stub(), environment=environment).ask(chat("private"))
    assert not proxy.calls, "the prompt for 127.0.0.1 went to the proxy"


@check
def h2_a_page_on_localhost_passes_cors(lab):
    gateway, origin = Gateway(lab, Stub()), {"Origin": "http://localhost:5173"}
    before = gateway.ask(None, method="OPTIONS", headers={
        **origin, "Access-Control-Request-Method": "POST", "Access-Control-Request-Headers": "authorization"})
    allowed = gateway.ask(chat(), headers=origin).header("Access-Control-Allow-Origin")
    assert before.status in (200, 204) and allowed, f"preflight: {before.status}; Allow-Origin: {allowed}"


@check
def h3_half_a_surrogate_pair_reaches_the_provider(lab):
    answer = Gateway(lab, Stub()).ask(chat("output of a tool, cut in an emoji: \ud83d"))
    assert answer.status == 200, answer


@check
def h4_a_redirect_is_no_answer(lab):
    other = Stub(toml="priority = 1")
    moved = Stub(lambda c: c.whole(308, b"", Location=other.url + "/chat/completions"))
    answer = Gateway(lab, moved, other).ask(chat())
    assert answer.status == 200, f"{answer}; Location: {answer.header('Location')}"


@check
def h5_streams_tell_nginx_not_to_buffer(lab):
    answer = Gateway(lab, Stub()).ask(chat(stream=True))
    assert answer.header("X-Accel-Buffering") == "no", "no X-Accel-Buffering: no"


@check
def h6_the_key_is_checked_before_the_body_is_read(lab):
    with socket.create_connection(("127.0.0.1", Gateway(lab, Stub(), keys=KEYS).api_port),
                                  TIMEOUT_S) as client:
        client.sendall(b"POST /v1/chat/completions HTTP/1.1\r\nHost: x\r\nExpect: 100-continue\r\n"
                       b"Content-Length: 30000000\r\n\r\n")
        line = client.recv(200).split(b"\r\n")[0]
    assert b" 401" in line, f"a client without a key may send 30 MB: {line}"


@check
def h7_request_id_and_rate_limits_reach_the_client(lab):
    stub = Stub(lambda c: c.whole(200, c.result(), X_Request_Id="req-1", X_Ratelimit_Remaining_Tokens=5))
    assert Gateway(lab, stub).ask(chat()).header("X-Request-Id"), "no X-Request-Id"


@check
def h8_responses_and_rerank_are_passed_on(lab):
    gateway = Gateway(lab, Stub(lambda c: c.whole(200, {"id": "r"})))
    statuses = [gateway.ask({"model": "m", "input": "hi"}, path).status for path in ("/v1/responses", "/v1/rerank")]
    assert statuses == [200, 200], statuses


@check
def h9_a_foreign_host_is_refused(lab):
    gateway = Gateway(lab, Stub(), settings='allowed_origins = ["https://ai.example.org"]')
    hosts = ["evil.example:7948", "localhost:7948", "[::1]:7948", "ai.example.org"]
    statuses = [gateway.ask(None, "/status", "GET", {"Host": host}).status for host in hosts]
    assert statuses == [403, 200, 200, 200], statuses


# ---- I. Changing the configuration ----

@check
def i1_sighup_applies_require_key(lab):
    gateway = Gateway(lab, Stub(), keys=KEYS)
    gateway.edit("require_key = true", "require_key = 5")
    assert not gateway.reload() and gateway.ask(chat()).status == 401
    gateway.edit("require_key = 5", "")
    assert gateway.reload() and gateway.ask(chat()).status == 200


@check
def i3_a_stream_outlives_the_removal_of_its_provider(lab):
    released = threading.Event()

    def pauses(call):
        call.stream(call.events()[:5], end=False)
        released.wait(TIMEOUT_S)
        for event in *call.events()[5:], b"":
            call.put(event)
    old, new = Stub(pauses), Stub()
    gateway = Gateway(lab, old)
    response = gateway.send(chat(stream=True)).getresponse()
    gateway.edit(f'"p0"\nurl = "{old.url}', f'"new"\nurl = "{new.url.removesuffix("/v1")}')
    assert gateway.reload() and gateway.ask(chat()).header("X-Enr-Provider") == "new"
    assert new.calls[0].path == "/v1/chat/completions"
    released.set()
    assert Answer(response, response.read()).good


@check
def i2_a_second_gateway_on_the_same_port_fails(lab):
    old = Gateway(lab, Stub())
    new = Gateway(lab, Stub(models=["other"]), port=old.api_port, wait=False)
    until(lambda: new.process.poll() is not None)
    statuses = [old.ask(chat()).status for _ in range(20)]
    assert new.process.poll(), f"both run; the first one's model works {statuses.count(200)} times of 20"


# ---- J. Ollama's API ----

def lines_of(answer):
    return [json.loads(line) for line in answer.raw.splitlines()]


@check
def j1_a_chat_with_tools_and_images_is_translated(lab):
    def calls_a_tool(call):
        parts = [{"name": "lookup", "arguments": '{"city":\n'}, {"arguments": ' "Zürich"}'}]
        call.stream([call.event({"reasoning_content": "hm"}),
                     *(call.event({"tool_calls": [{"index": 0, "function": part}]}) for part in parts),
                     call.event({}, "tool_calls"), call.event(usage=call.usage(7)), DONE])
    stub, tools = Stub(calls_a_tool), [{"type": "function", "function": {"name": "lookup"}}]
    messages = [{"role": "user", "content": "?", "images": ["iVBOR"]},
                {"role": "assistant", "tool_calls": [{"function": {"name": "f", "arguments": {"a": '"'}}}]},
                {"role": "tool", "content": "5"}]
    thought, called, done = lines_of(Gateway(lab, stub).ask(
        {"model": "m:latest", "messages": messages, "tools": tools, "format": {"type": "array"},
         "options": {"num_predict": 9, "num_ctx": 99, "stop": ["."]}}, "/api/chat"))
    body = stub.bodies[0]
    user, assistant, result = body["messages"]
    assert (body["model"], body["max_tokens"], body["stop"], body["tools"]) == ("m", 9, ["."], tools)
    assert body["response_format"]["json_schema"]["schema"] == {"type": "array"} and "num_ctx" not in body
    assert user["content"][1] == {"type": "image_url", "image_url": {"url": "data:image/png;base64,iVBOR"}}
    assert json.loads(assistant["tool_calls"][0]["function"]["arguments"]) == {"a": '"'}
    assert assistant["tool_calls"][0]["id"] == result["tool_call_id"]
    assert thought["message"]["thinking"] == "hm" and thought["model"] == "m:latest"
    assert called["message"]["tool_calls"][0]["function"]["arguments"] == {"city": "Zürich"}
    assert (done["done"], done["prompt_eval_count"], done["eval_count"]) == (True, 150, 7)


@check
def j2_the_other_calls_are_translated(lab):
    stub = Stub()
    gateway = Gateway(lab, stub)

    def ask(path, **body):
        return json.loads(gateway.ask({"model": "m", "stream": False, **body}, "/api/" + path).raw)
    assert ask("generate", prompt="p", system="s")["response"] == TEXT
    assert [message["content"] for message in stub.bodies[0]["messages"]] == ["s", "p"]
    assert ask("generate").items() >= {"response": "", "done_reason": "load"}.items()
    assert ask("embed", input="a")["embeddings"] == [[0.5]] and ask("embeddings", prompt="a")["embedding"] == [0.5]
    assert "details" in ask("show") and "Known models: m." in ask("show", model="x")["error"]
    assert [one["name"] for one in json.loads(gateway.get("/api/tags"))["models"]] == ["m:latest"]
    stub.answer = lambda call: call.whole(400, {"error": {"message": "too odd"}})
    assert ask("generate", prompt="p") == {"error": "too odd"}


@check
def j3_another_engine_continues_ollamas_stream(lab):
    def dies(call):
        call.whole(200, b"".join(json.dumps({"model": "m", "message": {"role": "assistant", "content": word},
                                             "done": False}).encode() + b"\n" for word in WORDS[:4]),
                   Content_Type="application/x-ndjson")
    ollama, body = Stub(dies, OLLAMA), chat(options={"num_predict": 10, "num_ctx": 999})
    lines = lines_of(
        Gateway(lab, ollama, Stub(toml='kind = "LlamaCpp"\npriority = 1')).ask(body, "/api/chat"))
    assert (ollama.calls[0].path, ollama.bodies[0]) == ("/api/chat", body)
    assert [line["message"]["content"] for line in lines] == WORDS[:10] + [""] and lines[-1]["eval_count"] == 10


@check
def j4_tool_results_are_matched_by_name(lab):
    stub = Stub()
    messages = [{"role": "assistant", "tool_calls": [{"function": {"name": name}} for name in "wt"]},
                *({"role": "tool", "tool_name": name, "content": name} for name in "tw")]
    Gateway(lab, stub).ask({"model": "m", "messages": messages}, "/api/chat")
    assistant, *results = stub.bodies[0]["messages"]
    assert ({call["id"]: call["function"]["name"] for call in assistant["tool_calls"]} ==
            {result["tool_call_id"]: result["content"] for result in results})


# ---- K. Hostile or awkward clients and providers ----

@check
def k1_a_huge_id_is_not_repeated_in_a_continuation(lab):
    def dies(call):
        call.id = "x" * 100_000
        dies_after(1)(call)

    answer = Gateway(lab, Stub(dies),
                     Stub(toml="supports_prefill = true\npriority = 1")).ask(chat(stream=True))
    assert answer.good and len(answer.raw) < 300_000, len(answer.raw)


@check
def k2_costly_or_ambiguous_bodies_are_refused(lab):
    stub = Stub(toml="context_length = 5000")
    gateway = Gateway(lab, stub)
    disguised = json.dumps(chat([{"type": "image", "TYPE": "text", "Text": "word " * 9000}])).encode()
    answers = [gateway.ask({"model": "m", "prompt": "p", "images": ["a"] * 400_000}, "/api/generate"),
               gateway.ask(rb'{"model":"m","options":{"num_predict":1,"num_pr\u0065dict":9}}', "/api/chat"),
               gateway.ask(disguised)]
    assert [answer.status for answer in answers] == [400] * 3 and b"1 MiB" in answers[0].raw and not stub.calls


@check
def k3_a_limit_that_the_provider_ignores_saves_nothing(lab):
    gateway = Gateway(lab, Stub(lambda c: c.stream(c.events()[:22]), PRICE))
    body = chat(stream=True, max_output_tokens=1)
    assert gateway.ask(body).good and gateway.total("credits") == len(json.dumps(body)) // 4 + len(WORDS)


@check
def k4_provoked_error_events_do_not_send_others_to_the_cloud(lab):
    gateway = Gateway(lab,
                      Stub(lambda c: c.stream([error_event()]) if "bad" in c.body else fine(c)),
                      Stub(toml=CLOUD))
    for _ in range(4):
        gateway.ask(chat(stream=True, bad=True))
    assert gateway.ask(chat()).header("X-Enr-Provider") == "p0"


@check
def k5_a_narrowed_key_does_not_renew_a_quota(lab):
    gateway = Gateway(lab, Stub(toml=PRICE), keys=KEYS)
    assert [gateway.ask(chat(), headers=ANN).status for _ in range(3)] == [200, 200, 429]
    gateway.keys["bob"] = subprocess.check_output(
        [ENR, "key", "narrow", gateway.keys["ann"], "--credits-per-day", "9000"], text=True).strip()
    assert gateway.ask(chat(), headers=BOB).status == 429


@check
def k6_the_only_provider_may_take_long_to_load(lab):
    gateway = Gateway(lab, Stub(slow(2)), settings='idle_timeout = "1s"')
    assert gateway.ask(chat("?", stream=True)).good


@check
def k7_a_response_is_continued_where_it_is_stored(lab):
    stranger = Stub(lambda c: c.whole(400, {"error": {"code": "previous_response_not_found"}}))
    gateway = Gateway(lab, stranger, Stub(toml="priority = 1"))
    assert gateway.ask({"model": "m", "previous_response_id": "r"}, "/v1/responses").status == 200


@check
def k8_a_stalled_stream_does_not_count_as_a_slow_one(lab):
    def stalls(call):
        call.stream([b"".join(call.events()[:5])], end=False)
        silent(call)
    gateway = Gateway(lab, Stub(stalls), settings='idle_timeout = "3s"')
    assert gateway.ask(chat(stream=True)).errors
    (provider,) = gateway.providers()
    assert provider["tokens_per_second"] not in (0, 1), provider


main()
