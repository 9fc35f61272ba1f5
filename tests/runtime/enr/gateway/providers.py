# RUN
# CHECKS: 30
# SIMULATED
# NEEDS: enr:gateway promtool
"""Tests the gateway with slow, failing, unresponsive and crashing providers, and hostile
clients."""
import contextlib
import json
import os
import pathlib
import re
import socket
import threading
import time

from gateway.client import PRICE, Gateway, chat, provider, together
from lab import check, enr, main, until
from lab.commands import run_outside
from lab.models import (DONE, TOKENS, Stub, dies_after, dies_at_once, endless, fine, silent, slow,
                        wrong)

OFTEN = 'check_interval = "500ms"\n'
SECOND = "priority = 1"
PREFILL = "supports_prefill = true\n"
LOGGED = 'decision_log = "decisions"'


def start(lab, *stubs, settings="", **options):
    return Gateway(lab, *stubs, settings=OFTEN + settings, **options)


@check
def bodies_pass_untouched(lab):
    gateway = start(lab, a := Stub())
    body = b'{"model":  "m", "messages": [], "x_unknown": [1.0, 1e400, "\\u0000"], "top_k": 4 }'
    answer = gateway.ask(body)
    assert answer.status == 200 and json.loads(answer.raw)["usage"]["total_tokens"] == TOKENS
    assert answer.header("X-Enr-Provider") == "p0"
    assert a.calls[0].raw == body


@check
def fails_over_to_another_provider(lab):
    dead, good = Stub(dies_at_once), Stub(name="fine")
    gateway = start(lab, dead, good, settings='strategy = "RoundRobin"')
    for i in range(6):
        answer = gateway.ask(chat())
        assert answer.status == 200 and answer.header("X-Enr-Provider") == "fine"
    assert dead.calls and len(good.calls) == 6


def thinks_aloud(call):
    """Streams the request's `thoughts` as reasoning, and then waits for the end of the test."""
    events = [call.event({"reasoning_content": thought}) for thought in call.body["thoughts"]]
    call.stream(events, end=False)
    silent(call)


def status_while(gateway, thoughts):
    """Returns the JSON and the text of the status after the thoughts have passed the gateway."""
    connection = gateway.send(chat(stream=True, thoughts=thoughts))
    response = connection.getresponse()
    for _ in thoughts:
        assert response.readline().startswith(b"data: ") and response.readline()
    texts = [gateway.get(path).decode() for path in ("/status", "/status.txt")]
    connection.close()
    return json.loads(texts[0]), texts[1]


@check
def the_status_shows_a_model_that_corrects_itself(lab):
    gateway = start(lab, Stub(thinks_aloud, name="a"))
    # The retraction is long past.
    status, box = status_while(gateway, ["But wait", "x" * 300])
    assert "Grappling" not in status["providers"][0]["presence"] + box, status
    assert box.startswith("┌") and box.endswith("┘\n") and status["message"] in box, box
    status, box = status_while(gateway, ["x" * 300, "So it is 5. But", " wait", ", it is even."])
    assert status["providers"][0]["presence"] == "Grappling with contradiction in m", status
    assert "a: Grappling with contradiction in m" in box and "[█████████░]" in box, box


@check
def the_status_shows_a_request_that_was_retried_three_times(lab):
    gateway = start(lab, *(Stub(wrong) for _ in range(3)), Stub(thinks_aloud, SECOND))
    status, _ = status_while(gateway, ["So"])
    assert status["providers"][3]["presence"] == "Deep recursive thinking: m", status


@check
def a_truncated_response_is_retried(lab):
    gateway = start(lab, half := Stub(dies_after(2)), good := Stub(fine, SECOND))
    answer = gateway.ask(chat())
    assert answer.status == 200 and json.loads(answer.raw)
    assert len(half.calls) == len(good.calls) == 1


@check
def a_broken_stream_ends_with_an_error(lab):
    gateway = start(lab, Stub(dies_after(2)), good := Stub(fine, SECOND))
    answer = gateway.ask(chat(stream=True))
    # The role, two words and the error.
    assert answer.status == 200 and answer.raw.count(b"data: ") == 4 and not good.calls
    assert "failed mid-response" in answer.events[3]["error"]["message"]
    assert "but needs supports_prefill" in answer.events[3]["error"]["message"]


def is_complete(answer):
    return answer.good and answer.raw.endswith(DONE)


@check
def another_provider_resumes_a_stream(lab):
    other, following = Stub(fine, SECOND), Stub(fine, PREFILL + "priority = 2")
    gateway = start(lab, Stub(dies_after(2)), other, following)
    answer = gateway.ask(chat(stream=True, stop=["]", "}"]))
    assert is_complete(answer) and not other.calls
    body = following.bodies[0]
    assert body["messages"] == [*chat()["messages"], {"role": "assistant", "content": "w0 w1 "}]
    assert body["stop"] == ["]", "}"] and body["continue_final_message"] is True
    answer = gateway.ask(chat(stream=True, n=[1]))
    assert b"failed mid-response" in answer.raw and len(following.calls) == 1


@check
def a_stream_breaks_twice(lab):
    following = Stub(dies_after(2), PREFILL + SECOND, "next")
    last = Stub(wrong, PREFILL + "priority = 2")
    gateway = start(lab, Stub(dies_after(2)), following, last)
    answer = gateway.ask(chat(stream=True))
    # The role, two words of each provider, and the error.
    assert answer.status == 200 and answer.raw.count(b"data: ") == 6, answer.raw
    assert answer.text == "w0 w1 w2 w3 ", answer.text
    assert "next failed mid-response" in answer.events[-1]["error"]["message"]
    assert last.bodies[0]["messages"][1]["content"] == answer.text


@check
def an_empty_stream_is_restarted(lab):
    def dies_before_a_word(call):
        role, word = call.events()[:2]
        call.stream([role + word[:40]], end=False)
        call.die()
    gateway = start(lab, Stub(dies_before_a_word), Stub(fine, SECOND))
    assert is_complete(gateway.ask(chat(stream=True)))


@check
def the_last_provider_error_is_forwarded(lab):
    gateway = start(lab, Stub(wrong))
    answer = gateway.ask(chat())
    assert answer.status == 500 and b"out of video memory" in answer.raw


@check
def idle_timeout_triggers_a_retry(lab):
    mute, good = Stub(silent), Stub(fine, SECOND)
    gateway = start(lab, mute, good, settings='idle_timeout = "1s"')
    answer = gateway.ask(chat(stream=True))
    assert answer.status == 200 and len(mute.calls) == len(good.calls) == 1

    def hangs_altogether(call):
        mute.listing = silent
        silent(call)
    mute.answer = hangs_altogether
    answer = gateway.ask(chat())
    assert answer.status == 200 and len(mute.calls) == len(good.calls) == 2


@check
def request_timeout_is_enforced(lab):
    gateway = start(lab, Stub(silent), settings='request_timeout = "1s"')
    answer = gateway.ask(chat())
    assert answer.status == 504 and b"gateway.request_timeout" in answer.raw, answer.raw


@check
def requests_queue_for_busy_providers(lab):
    def answers_with_company(call):
        until(lambda: a.most_running >= 2)
        slow(0.1)(call)
    gateway = start(lab, a := Stub(answers_with_company, "max_concurrency = 2"))
    assert together(12, lambda _: gateway.ask(chat()).status) == [200] * 12 and a.most_running == 2


@check
def a_full_queue_refuses(lab):
    gateway = start(lab, Stub(silent, "max_concurrency = 1"), settings="max_queue = 1")
    assert until(lambda: "gateway.provider_up" in gateway.log())
    lab.cleanups += [gateway.send(chat()).close for _ in range(2)]
    assert until(lambda: b'"waited_ms"' in gateway.get("/status"))
    answer = gateway.ask(chat())
    assert answer.status == 429 and b"the queue is full (max_queue = 1)" in answer.raw


@check
def a_disconnect_frees_the_provider(lab):
    gateway = start(lab, a := Stub(endless, "max_concurrency = 1"))
    connection = gateway.send(chat(stream=True))
    response = connection.getresponse()
    assert response.read(1000)
    # Backpressure: the gateway reads only a few buffers ahead of the client.
    assert until(lambda: time.monotonic() - a.sent_at > 0.5 or a.sent_bytes >= 40 << 20)
    assert a.sent_bytes < 40 << 20, a.sent_bytes
    response.close(), connection.close()
    assert until(lambda: a.disconnects == 1)
    a.answer = fine
    assert gateway.ask(chat()).status == 200


@check
def a_disconnect_before_the_response_is_detected(lab):
    gateway = start(lab, a := Stub(silent, name="a"))
    connection = gateway.send(chat())
    assert until(lambda: a.running == 1)
    connection.close()
    assert until(lambda: b"enr_gateway_cancelled_total 1" in gateway.get("/metrics"))
    assert b'enr_gateway_requests_in_flight{provider="a"} 0' in gateway.get("/metrics")


@check
def the_cloud_is_the_last_resort(lab):
    local = Stub(name="local", models=["llama3"], port=lab.port())
    cloud = Stub(name="cloud", models=["big-1"], toml='kind = "Cloud"\nfallback_model = "big-1"\n'
                 'key_file = "cloud.key"\nprice_per_1k_tokens = 500')
    gateway = start(lab, local, cloud, files={"cloud.key": "sk-very-secret\n"})
    assert gateway.ask(chat(model="llama3")).header("X-Enr-Provider") == "local"
    local.close()
    answer = gateway.ask(b'{"x": "llama3", "model": "llama3", "n": 1}')
    assert answer.header("X-Enr-Provider") == "cloud" and b'"big-1"' in answer.raw
    assert cloud.calls[0].raw == b'{"x": "llama3", "model": "big-1", "n": 1}'
    assert cloud.calls[0].headers["Authorization"] == "Bearer sk-very-secret"
    # 170 tokens at 500 credits per 1,000 tokens.
    assert b'enr_gateway_credits_total{provider="cloud"} 85\n' in gateway.get("/metrics")
    assert "secret" not in gateway.log()


def instance(model, runner):
    """Returns exo's description of a model instance with one shard."""
    return {"MlxRingInstance": {"shardAssignments": {
        "modelId": model, "runnerToShard": {runner: {"PipelineShardMetadata": {"deviceRank": 0}}}}}}


@check
def the_provider_with_the_loaded_model_is_preferred(lab):
    loaded = {"models": [{"name": "tiny:latest", "size": 1}]}
    state = {"nodeMemory": {"n1": {"ramAvailable": {"inBytes": 1 << 40}}},
             "runners": {"r1": {"RunnerReady": {}}, "r2": {"RunnerLoading": {}}},
             "instances": {"i1": instance("llama3", "r1"), "i2": instance("tiny", "r2")}}
    ollama = Stub(toml='kind = "Ollama"', name="ollama", models=["llama3:latest", "tiny:latest"],
                  pages={"/api/ps": loaded})
    exo = Stub(toml='kind = "Exo"', name="exo", models=["llama3", "tiny"], pages={"/state": state})
    gateway = start(lab, ollama, exo)
    assert until(lambda: gateway.log().count("gateway.provider_up") == 2)
    for model, machine in [("tiny", "ollama"), ("llama3", "exo")] * 5:
        assert gateway.ask(chat(model=model)).header("X-Enr-Provider") == machine
    answer = gateway.ask(chat(model="nothing"))
    assert answer.status == 404 and b"No provider has the model nothing." in answer.raw


@check
def health_checks_detect_failure_and_recovery(lab):
    gateway = start(lab, a := Stub(port=lab.port()))
    def presence():
        return gateway.providers()[0]["presence"]
    assert until(lambda: presence() == "Present and waiting")
    a.close()
    assert until(lambda: presence() == "Offline")
    assert gateway.ask(chat()).status == 503
    a = Stub(port=a.port)
    lab.cleanups.append(a.close)
    assert until(lambda: presence() == "Present and waiting")
    assert gateway.ask(chat()).status == 200
    a.listing = silent
    assert until(lambda: presence() == "Offline")


@check
def invalid_requests_get_errors(lab):
    gateway = start(lab, a := Stub())
    cases = [(b"{", 400, "not valid JSON"), (b"[" * 100000, 400, "not valid JSON"),
             (b"{}", 400, "'model'"), (b'{"model": 5}', 400, "'model'"),
             (b"\xff\xfe", 400, "not valid JSON"), (b"", 400, "not valid JSON")]
    for body, status, words in cases:
        answer = gateway.ask(body)
        error = json.loads(answer.raw)["error"]
        assert answer.status == status and words in error["message"], (body[:9], answer.raw)
    assert gateway.ask(chat(), "/v1/nothing").status == 404
    assert gateway.ask(method="GET").status == 405
    assert gateway.ask(method="DELETE").status == 405
    assert gateway.ask(chat(), headers={"Origin": "http://evil.example"}).status == 403
    assert gateway.ask(chat(), headers={"Origin": "http://localhost:3000"}).status == 200
    big = b'{"model": "m", "x": "' + b"x" * (33 << 20) + b'"}'
    assert gateway.ask(big).status == 413
    assert len(a.calls) == 1


@check
def hostile_clients_do_not_affect_others(lab):
    gateway = start(lab, Stub())
    idle = []
    try:
        for _ in range(10000):
            idle.append(socket.create_connection(("127.0.0.1", gateway.api_port)))
    except OSError as error:
        print(f"# {len(idle)} idle connections: {error}")
    stalled = socket.create_connection(("127.0.0.1", gateway.api_port))
    stalled.sendall(
        b"POST /v1/chat/completions HTTP/1.1\r\nHost: x\r\nContent-Length: 9999\r\n\r\n{")
    huge = socket.create_connection(("127.0.0.1", gateway.api_port))
    with contextlib.suppress(ConnectionError):  # the refusal may come first
        huge.sendall(b"GET /v1/models HTTP/1.1\r\nHost: x\r\nX-Big: " + b"x" * 100000)
    assert huge.recv(100).split()[1] in (b"431", b"400")
    junk = socket.create_connection(("127.0.0.1", gateway.api_port))
    junk.sendall(os.urandom(2000).replace(b"\n", b"") + b"\r\n\r\n")
    for _ in range(20):
        assert gateway.ask(chat()).status == 200
    for one in [*idle, stalled, huge, junk]:
        one.close()


@check
def decisions_are_recorded_and_signed(lab):
    gateway = start(lab, Stub(), settings=LOGGED)
    gateway.ask(chat())
    path = os.path.join(gateway.directory, "decisions")
    with open(path, encoding="utf-8") as file:
        line = file.readline()
    record = json.loads(line)
    assert record["decision"]["provider"] == 0 and record["input"]["request"]["model"] == "m"
    good = enr("route", "--replay", path)
    assert good.returncode == 0 and good.stdout.endswith("1 signature is valid, 0 invalid.\n")
    with open(path, "w", encoding="utf-8") as file:
        file.write(line.replace('"tokens":', '"tokens":1'))
    forged = enr("route", "--replay", path)
    assert forged.returncode == 1 and "line 1: the signature does not match" in forged.stdout


@check
def a_removed_decision_or_signature_is_reported(lab):
    gateway = start(lab, Stub(), settings=LOGGED)
    gateway.ask(chat())
    assert gateway.reload()  # reopens the log
    gateway.ask(chat())
    gateway.ask(chat())
    path = pathlib.Path(gateway.directory, "decisions")
    first, second, third = path.read_text().splitlines(True)

    def replay(*lines):
        path.write_text("".join(lines))
        return enr("route", "--replay", path).returncode

    def unsigned(line):
        return json.dumps({**json.loads(line), "seal": None}) + "\n"
    assert replay(first, second, third) == 0
    assert replay(first, third) == replay(second, third) == 1
    assert replay(unsigned(first), second) == replay(first, unsigned(second)) == 1


@check
def slow_requests_are_hedged(lab):
    mute, good = Stub(silent, name="slow"), Stub(fine, SECOND, "fine")
    # No timeout can end the first attempt while the client waits.
    gateway = start(lab, mute, good, settings='hedge_delay = "500ms"\nidle_timeout = "600s"')
    for stream in (False, True):
        answer = gateway.ask(chat(stream=stream))
        assert answer.header("X-Enr-Provider") == "fine"
        assert (b"[DONE]" in answer.raw) == stream
    assert len(mute.calls) == len(good.calls) == 2
    assert b'enr_gateway_requests_in_flight{provider="slow"} 0' in gateway.get("/metrics")


@check
def counters_are_monotonic(lab):
    gateway = start(lab, Stub(toml=PRICE))
    def counters():
        text = gateway.get("/metrics").decode()
        lint = run_outside("promtool", "check", "metrics", input=text)
        assert lint.returncode == 0, lint.stdout + lint.stderr
        pairs = (line.rsplit(" ", 1) for line in text.splitlines() if line[0] != "#")
        return {name: float(value) for name, value in pairs if "_total" in name}
    before = counters()
    for body in (chat(), chat(n=2), b"{"):
        gateway.ask(body)
    after = counters()
    assert before and all(after[name] >= before[name] for name in before) and after != before


@check
def metrics_are_documented(lab):
    gateway = start(lab, Stub())
    text = gateway.get("/metrics").decode()
    served = set(re.findall(r"^# TYPE (\w+) (\w+)$", text, re.M))
    path = os.path.join(os.path.dirname(__file__), "../../../../docs/enr/reference/metrics.md")
    with open(path, encoding="utf-8") as file:
        listed = set(re.findall(r"^\| `(enr_gateway_\w+)` \| (\w+) ", file.read(), re.M))
    assert served and served == listed, served ^ listed


@check
def tokens_come_from_the_last_usage_object(lab):
    gateway = start(lab, a := Stub(toml=PRICE, name="a"))
    usage = {"details": {"total_tokens": 99}, "total_tokens": 7}
    body = {"x": {"usage": {"total_tokens": 50}}, "text": '"usage": {', "usage": usage}
    a.answer = lambda call: call.whole(200, body)
    assert gateway.ask(chat()).status == 200
    assert b'enr_gateway_tokens_total{provider="a"} 7\n' in gateway.get("/metrics")


@check
def responses_are_cached(lab):
    def without_usage(call):  # even though the gateway asks for it
        call.stream([*call.events()[1:6], DONE]) if call.body.get("stream") else fine(call)
    gateway = start(lab, a := Stub(without_usage, PRICE, "a"), settings="cache_size_mb = 1")
    for stream in (False, True):
        first, again = gateway.ask(chat(stream=stream)), gateway.ask(chat(stream=stream))
        assert first.raw == again.raw and again.header("X-Enr-Cache") == "hit"
        assert first.header("Content-Type") == again.header("Content-Type")
    gateway.ask(chat(temperature=1))
    assert len(a.calls) == 3
    # Two uncached responses report their tokens. The stream reports none, so it counts as its five
    # events and a quarter of the request's bytes.
    credits = 2 * TOKENS + 5 + len(json.dumps(chat(stream=True))) // 4
    assert b'enr_gateway_credits_total{provider="a"} %d\n' % credits in gateway.get("/metrics")
    a.answer = wrong
    assert [gateway.ask(chat(n=2)).status for _ in range(2)] == [500, 500]
    for i in range(40):  # 40 responses of 50 kB overflow the 1 MB cache
        a.answer = lambda call: call.whole(200, {**call.result(), "padding": "x" * 50000})
        gateway.ask(chat(seed=i))
    asked = len(a.calls)
    gateway.ask(chat(seed=39))
    assert len(a.calls) == asked
    gateway.ask(chat(seed=0))
    assert len(a.calls) == asked + 1


@check
def a_loop_of_gateways_ends(lab):
    ports = lab.port(), lab.port()
    first, _ = (start(lab, port=own,
                      settings=provider("other", f"http://127.0.0.1:{other}/v1", 'models = ["m"]'))
                for own, other in (ports, ports[::-1]))
    assert until(lambda: first.ask(chat()).status == 508)


@check
def a_node_runs_its_gateway(lab):
    released = threading.Event()
    studio = Stub(lambda call: (released.wait(), fine(call)), "max_concurrency = 1", "studio")
    gateway = start(lab, studio)
    lab.cleanups.append(released.set)

    def await_status(text):
        assert until(lambda: text in gateway.enr("status", "-v").output), gateway.enr("status", "-v").output
    await_status("The fleet is present and waiting for you.")
    connections = [gateway.send(chat()) for _ in range(2)]
    await_status("studio              Working hard: m\n")
    await_status("A request for m is queued. All providers of the model are busy.")
    released.set()
    assert [connection.getresponse().status for connection in connections] == [200, 200]


# One check opens 10,000 connections, which may be all that this process can have.
main()
