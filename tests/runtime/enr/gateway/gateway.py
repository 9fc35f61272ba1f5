"""End-to-end tests of the gateway against stub providers. Prints "ok NAME" and "not ok NAME"."""
import http.client
import json
import os
import pathlib
import re
import shutil
import signal
import socket
import subprocess
import sys
import threading
import time
import traceback

import stub
from stub import Gateway, Stub

directory = sys.argv[1]
os.makedirs(directory, exist_ok=True)
CHAT = "/v1/chat/completions"


def ask(gateway, body, path=CHAT, method="POST", headers=None, timeout=30):
    connection = http.client.HTTPConnection("127.0.0.1", gateway.port, timeout=timeout)
    data = body if isinstance(body, (bytes, type(None))) else json.dumps(body).encode()
    connection.request(method, path, data, headers or {})
    response = connection.getresponse()
    text = response.read()
    connection.close()
    return response, text


def chat(model="m", **more):
    return {"model": model, "messages": [{"role": "user", "content": "Is it broken?"}], **more}


def until(condition, seconds=60):
    end = time.monotonic() + seconds
    while time.monotonic() < end:
        if condition():
            return True
        time.sleep(0.02)
    return False


def setting(*providers, settings="", files=None):
    """Registers a test that runs with the given stub providers and a gateway in front of them."""
    def decorate(test):
        def run():
            made = [(name, Stub(answer, **more.get("stub", {})), *more.get("toml", []))
                    for name, answer, more in providers]
            gateway = Gateway(os.path.join(directory, test.__name__), made, settings, files)
            try:
                test(gateway, *[one[1] for one in made])
                assert gateway.stop() == 0
            finally:
                gateway.process.kill()
                for one in made:
                    one[1].stop()
        run.__name__ = test.__name__
        tests.append(run)
        return run
    return decorate


tests = []


@setting(("a", stub.fine, {}))
def bodies_pass_untouched(gateway, a):
    body = b'{"model":  "m", "messages": [], "x_unknown": [1.0, 1e400, "\\u0000"], "top_k": 4 }'
    response, text = ask(gateway, body)
    assert response.status == 200 and json.loads(text)["usage"]["total_tokens"] == 8
    assert response.getheader("X-Enr-Provider") == "a"
    assert a.seen[0][2] == body


@setting(("dead", stub.dies_at_once, {}), ("fine", stub.fine, {}), settings='strategy = "RoundRobin"')
def fails_over_to_another_provider(gateway, dead, fine):
    for i in range(6):
        response, _ = ask(gateway, chat())
        assert response.status == 200 and response.getheader("X-Enr-Provider") == "fine"
    assert dead.seen and len(fine.seen) == 6


def thinks_aloud(handler, request):
    """Streams the request's `thoughts` as reasoning, and then waits for the end of the test."""
    handler.begin_stream()
    for thought in request["thoughts"]:
        chunk = {"id": "c1", "choices": [{"index": 0, "delta": {"reasoning_content": thought}}]}
        handler.chunk(b"data: " + json.dumps(chunk).encode() + b"\n\n")
    handler.server.stub.ending.wait(60)


def status_while(gateway, thoughts):
    """Returns the JSON and the text of the status after the thoughts have passed the gateway."""
    connection = http.client.HTTPConnection("127.0.0.1", gateway.port, timeout=60)
    connection.request("POST", CHAT, json.dumps(chat(stream=True, thoughts=thoughts)))
    response = connection.getresponse()
    for _ in thoughts:
        assert response.readline().startswith(b"data: ") and response.readline()
    texts = [ask(gateway, None, path, "GET")[1].decode() for path in ("/status", "/status.txt")]
    connection.close()
    return json.loads(texts[0]), texts[1]


@setting(("a", thinks_aloud, {}))
def the_status_shows_a_model_that_corrects_itself(gateway, _):
    # The retraction is long past.
    status, box = status_while(gateway, ["But wait", "x" * 300])
    assert "Grappling" not in status["providers"][0]["presence"] + box, status
    assert box.startswith("┌") and box.endswith("┘\n") and status["message"] in box, box
    status, box = status_while(gateway, ["x" * 300, "So it is 5. But", " wait", ", it is even."])
    assert status["providers"][0]["presence"] == "Grappling with contradiction in m", status
    assert "a: Grappling with contradiction in m" in box and "[█████████░]" in box, box


@setting(*[(f"wrong{i}", stub.wrong, {}) for i in range(3)],
         ("last", thinks_aloud, {"toml": ["priority = 1"]}))
def the_status_shows_a_request_that_was_retried_three_times(gateway, *_):
    status, _ = status_while(gateway, ["So"])
    assert status["providers"][3]["presence"] == "Deep recursive thinking: m", status


@setting(("half", stub.dies_in_the_middle, {}),
         ("fine", stub.fine, {"toml": ["priority = 1"]}))
def a_truncated_response_is_retried(gateway, half, fine):
    response, text = ask(gateway, chat())
    assert response.status == 200 and json.loads(text) and len(half.seen) == len(fine.seen) == 1


@setting(("half", stub.dies_in_the_middle, {}),
         ("fine", stub.fine, {"toml": ["priority = 1"]}))
def a_broken_stream_ends_with_an_error(gateway, half, fine):
    response, text = ask(gateway, chat(stream=True))
    events = [line[6:] for line in text.decode().split("\n") if line.startswith("data: ")]
    assert response.status == 200 and len(events) == 3 and not fine.seen
    assert "failed mid-response" in json.loads(events[2])["error"]["message"]


def text_of(events):
    """Returns the completion that an OpenAI client would assemble from a stream."""
    assert events.endswith(b"data: [DONE]\n\n"), events
    chunks = [json.loads(line[6:]) for line in events.split(b"\n") if line.startswith(b"data: {")]
    return "".join(chunk["choices"][0]["delta"]["content"] for chunk in chunks)


@setting(("half", stub.dies_in_the_middle, {}),
         ("other", stub.fine, {"toml": ["priority = 1"]}),
         ("next", stub.goes_on, {"toml": ["priority = 2", "supports_prefill = true"]}))
def another_provider_resumes_a_stream(gateway, half, other, following):
    response, text = ask(gateway, chat(stream=True, stop=["]", "}"]))
    assert response.status == 200 and text_of(text) == "".join(stub.WORDS) and not other.seen
    body = json.loads(following.seen[0][2])
    assert body["messages"] == [{"role": "user", "content": "Is it broken?"},
                                {"role": "assistant", "content": "It is"}]
    assert body["stop"] == ["]", "}"] and body["continue_final_message"] is True
    # A request with tools, or with an invalid `n`, cannot be resumed.
    for more in ({"tools": [{"function": {"name": "f"}}]}, {"n": [1]}):
        response, text = ask(gateway, chat(stream=True, **more))
        assert b"failed mid-response" in text and len(following.seen) == 1


@setting(("half", stub.dies_in_the_middle, {}),
         ("next", stub.dies_in_the_middle, {"toml": ["priority = 1", "supports_prefill = true"]}),
         ("wrong", stub.wrong, {"toml": ["priority = 2", "supports_prefill = true"]}))
def a_stream_breaks_twice(gateway, half, following, wrong):
    response, text = ask(gateway, chat(stream=True))
    assert response.status == 200 and text.count(b"data: ") == 5
    assert b"next failed mid-response" in text.split(b"data: ")[5]
    assert json.loads(wrong.seen[0][2])["messages"][1]["content"] == "It isIt is"


@setting(("early", stub.dies_before_a_word, {}), ("fine", stub.fine, {"toml": ["priority = 1"]}))
def an_empty_stream_is_restarted(gateway, *_):
    assert text_of(ask(gateway, chat(stream=True))[1]) == "".join(stub.WORDS)


@setting(("wrong", stub.wrong, {}))
def the_last_provider_error_is_forwarded(gateway, _):
    response, text = ask(gateway, chat())
    assert response.status == 500 and b"out of video memory" in text


@setting(("silent", stub.silent, {}), ("fine", stub.fine, {"toml": ["priority = 1"]}),
         settings='idle_timeout = "1s"')
def idle_timeout_triggers_a_retry(gateway, silent, fine):
    response, _ = ask(gateway, chat(stream=True))
    assert response.status == 200 and len(silent.seen) == len(fine.seen) == 1

    def hangs_altogether(handler, request):
        silent.silent_probe = True
        stub.silent(handler, request)
    silent.answer = hangs_altogether
    response, _ = ask(gateway, chat())
    assert response.status == 200 and len(silent.seen) == len(fine.seen) == 2


@setting(("silent", stub.silent, {}), settings='request_timeout = "1s"')
def request_timeout_is_enforced(gateway, _):
    response, text = ask(gateway, chat(), timeout=10)
    assert response.status == 504 and b"gateway.request_timeout" in text, text


@setting(("a", stub.slow(0.1), {"toml": ["max_concurrency = 2"]}))
def requests_queue_for_busy_providers(gateway, a):
    results = []
    threads = [threading.Thread(target=lambda: results.append(ask(gateway, chat())[0].status))
               for _ in range(12)]
    for thread in threads:
        thread.start()
    for thread in threads:
        thread.join()
    assert results == [200] * 12 and a.most == 2


@setting(("a", stub.slow(5), {"toml": ["max_concurrency = 1"]}), settings="max_queue = 1")
def a_full_queue_refuses(gateway, a):
    assert until(lambda: "gateway.provider_up" in gateway.said())
    for _ in range(2):
        threading.Thread(target=lambda: ask(gateway, chat()), daemon=True).start()
    assert until(lambda: b'"waited_ms"' in ask(gateway, None, "/status", "GET")[1])
    response, text = ask(gateway, chat())
    assert response.status == 429 and b"the queue is full (max_queue = 1)" in text
    a.ending.set()


@setting(("a", stub.endless, {"toml": ["max_concurrency = 1"]}))
def a_disconnect_frees_the_provider(gateway, a):
    connection = http.client.HTTPConnection("127.0.0.1", gateway.port, timeout=10)
    connection.request("POST", CHAT, json.dumps(chat(stream=True)))
    assert connection.getresponse().read(1000)
    time.sleep(0.5)
    # Backpressure: the gateway reads only a few buffers ahead of the client.
    assert a.sent < 40 << 20, a.sent
    connection.close()
    assert until(lambda: a.disconnects == 1)
    a.answer = stub.fine
    assert ask(gateway, chat())[0].status == 200


@setting(("a", stub.slow(30), {}))
def a_disconnect_before_the_response_is_detected(gateway, a):
    connection = http.client.HTTPConnection("127.0.0.1", gateway.port, timeout=10)
    connection.request("POST", CHAT, json.dumps(chat()))
    assert until(lambda: a.running == 1)
    connection.close()
    assert until(lambda: b"enr_gateway_cancelled_total 1" in ask(gateway, None, "/metrics", "GET")[1])
    assert b'enr_gateway_requests_in_flight{provider="a"} 0' in ask(gateway, None, "/metrics", "GET")[1]


@setting(("local", stub.fine, {"stub": {"models": ["llama3"]}}),
         ("cloud", stub.fine, {"stub": {"models": ["big-1"]},
                               "toml": ['kind = "Cloud"', 'fallback_model = "big-1"',
                                        'key_file = "cloud.key"', "price_per_1k_tokens = 500"]}),
         files={"cloud.key": "sk-very-secret\n"})
def the_cloud_is_the_last_resort(gateway, local, cloud):
    assert ask(gateway, chat("llama3"))[0].getheader("X-Enr-Provider") == "local"
    local.stop()
    response, text = ask(gateway, b'{"x": "llama3", "model": "llama3", "n": 1}')
    assert response.getheader("X-Enr-Provider") == "cloud" and b'"big-1"' in text
    _, headers, body = cloud.seen[0]
    assert body == b'{"x": "llama3", "model": "big-1", "n": 1}'
    assert headers["Authorization"] == "Bearer sk-very-secret"
    # 8 tokens at 500 credits per 1,000 tokens.
    assert b'enr_gateway_credits_total{provider="cloud"} 4\n' in ask(gateway, None, "/metrics", "GET")[1]
    assert "secret" not in gateway.said()


def instance(model, runner):
    """Returns exo's description of a model instance with one shard."""
    return {"MlxRingInstance": {"shardAssignments": {
        "modelId": model, "runnerToShard": {runner: {"PipelineShardMetadata": {"deviceRank": 0}}}}}}


@setting(("ollama", stub.fine, {"stub": {
    "models": ["llama3:latest", "tiny:latest"],
    "pages": {"/api/ps": {"models": [{"name": "tiny:latest", "size": 1}]}}},
    "toml": ['kind = "Ollama"']}),
         ("exo", stub.fine, {"stub": {
             "models": ["llama3", "tiny"],
             "pages": {"/state": {"nodeMemory": {"n1": {"ramAvailable": {"inBytes": 1 << 40}}},
                                  "runners": {"r1": {"RunnerReady": {}}, "r2": {"RunnerLoading": {}}},
                                  "instances": {"i1": instance("llama3", "r1"),
                                                "i2": instance("tiny", "r2")}}}},
             "toml": ['kind = "Exo"']}))
def the_provider_with_the_loaded_model_is_preferred(gateway, *_):
    assert until(lambda: gateway.said().count("gateway.provider_up") == 2)
    for model, machine in [("tiny", "ollama"), ("llama3", "exo")] * 5:
        assert ask(gateway, chat(model))[0].getheader("X-Enr-Provider") == machine
    response, text = ask(gateway, chat("nothing"))
    assert response.status == 404 and b"No provider has the model nothing." in text


@setting(("a", stub.fine, {}))
def health_checks_detect_failure_and_recovery(gateway, a):
    def presence():
        return json.loads(ask(gateway, None, "/status", "GET")[1])["providers"][0]["presence"]
    assert until(lambda: presence() == "Present and waiting")
    a.stop()
    assert until(lambda: presence() == "Offline")
    assert ask(gateway, chat())[0].status == 503
    a.ending.clear()
    a.start()
    assert until(lambda: presence() == "Present and waiting")
    assert ask(gateway, chat())[0].status == 200
    a.silent_probe = True
    assert until(lambda: presence() == "Offline")


@setting(("a", stub.fine, {}))
def invalid_requests_get_errors(gateway, a):
    cases = [(b"{", 400, "not valid JSON"), (b"[" * 100000, 400, "not valid JSON"), (b"{}", 400, "'model'"),
             (b'{"model": 5}', 400, "'model'"), (b"\xff\xfe", 400, "not valid JSON"), (b"", 400, "not valid JSON")]
    for body, status, words in cases:
        response, text = ask(gateway, body)
        error = json.loads(text)["error"]
        assert response.status == status and words in error["message"], (body[:9], text)
    assert ask(gateway, chat(), "/v1/nothing")[0].status == 404
    assert ask(gateway, None, CHAT, "GET")[0].status == 405
    assert ask(gateway, None, CHAT, "DELETE")[0].status == 405
    assert ask(gateway, chat(), headers={"Origin": "http://evil.example"})[0].status == 403
    assert ask(gateway, chat(), headers={"Origin": "http://localhost:3000"})[0].status == 200
    big = b'{"model": "m", "x": "' + b"x" * (33 << 20) + b'"}'
    assert ask(gateway, big)[0].status == 413
    assert len(a.seen) == 1


@setting(("a", stub.fine, {}))
def hostile_clients_do_not_affect_others(gateway, _):
    idle = []
    try:
        for _ in range(10000):
            idle.append(socket.create_connection(("127.0.0.1", gateway.port)))
    except OSError as error:
        print(f"# {len(idle)} idle connections: {error}")
    slow = socket.create_connection(("127.0.0.1", gateway.port))
    slow.sendall(b"POST /v1/chat/completions HTTP/1.1\r\nHost: x\r\nContent-Length: 9999\r\n\r\n{")
    huge = socket.create_connection(("127.0.0.1", gateway.port))
    huge.sendall(b"GET /v1/models HTTP/1.1\r\nHost: x\r\nX-Big: " + b"x" * 100000)
    assert huge.recv(100).split()[1] in (b"431", b"400")
    junk = socket.create_connection(("127.0.0.1", gateway.port))
    junk.sendall(os.urandom(2000).replace(b"\n", b"") + b"\r\n\r\n")
    for _ in range(20):
        assert ask(gateway, chat(), timeout=5)[0].status == 200
    for one in [*idle, slow, huge, junk]:
        one.close()


@setting(("a", stub.fine, {}), settings='decision_log = "decisions"', files={"node.key": "7" * 64})
def decisions_are_recorded_and_signed(gateway, _):
    ask(gateway, chat())
    path = os.path.join(gateway.directory, "decisions")
    with open(path, encoding="utf-8") as file:
        line = file.readline()
    record = json.loads(line)
    assert record["decision"]["provider"] == 0 and record["input"]["request"]["model"] == "m"
    route = ["enr", "route", "--replay", path]
    good = subprocess.run(route, capture_output=True, text=True, check=True)
    assert good.stdout.endswith("1 signature is valid, 0 invalid.\n")
    with open(path, "w", encoding="utf-8") as file:
        file.write(line.replace('"tokens":', '"tokens":1'))
    forged = subprocess.run(route, capture_output=True, text=True, check=False)
    assert forged.returncode == 1 and "line 1: the signature does not match" in forged.stdout


@setting(("a", stub.fine, {}), settings='decision_log = "decisions"', files={"node.key": "7" * 64})
def a_removed_decision_or_signature_is_reported(gateway, _):
    ask(gateway, chat())
    gateway.process.send_signal(signal.SIGHUP)  # reopens the log
    assert until(lambda: "gateway.reloaded" in gateway.said())
    ask(gateway, chat())
    ask(gateway, chat())
    path = pathlib.Path(gateway.directory, "decisions")
    first, second, third = path.read_text().splitlines(True)

    def replay(*lines):
        path.write_text("".join(lines))
        return subprocess.run(["enr", "route", "--replay", path], capture_output=True).returncode

    def unsigned(line):
        return json.dumps({**json.loads(line), "seal": None}) + "\n"
    assert replay(first, second, third) == 0
    assert replay(first, third) == replay(second, third) == 1
    assert replay(unsigned(first), second) == replay(first, unsigned(second)) == 1


@setting(("slow", stub.slow(20), {}), ("fine", stub.fine, {"toml": ["priority = 1"]}),
         settings='hedge_delay = "500ms"')
def slow_requests_are_hedged(gateway, slow, fine):
    for stream in (False, True):
        start = time.monotonic()
        response, text = ask(gateway, chat(stream=stream))
        assert response.getheader("X-Enr-Provider") == "fine" and time.monotonic() - start < 10
        assert (b"[DONE]" in text) == stream
    assert len(slow.seen) == len(fine.seen) == 2
    assert b'enr_gateway_requests_in_flight{provider="slow"} 0' in ask(gateway, None, "/metrics", "GET")[1]


@setting(("a", stub.fine, {"toml": ["price_per_1k_tokens = 1000"]}))
def counters_are_monotonic(gateway, _):
    def counters():
        text = ask(gateway, None, "/metrics", "GET")[1].decode()
        if shutil.which("promtool"):
            lint = subprocess.run(["promtool", "check", "metrics"], input=text, text=True,
                                  capture_output=True, check=False)
            assert lint.returncode == 0, lint.stdout + lint.stderr
        pairs = (line.rsplit(" ", 1) for line in text.splitlines() if line[0] != "#")
        return {name: float(value) for name, value in pairs if "_total" in name}
    before = counters()
    for body in (chat(), chat("m", n=2), b"{"):
        ask(gateway, body)
    after = counters()
    assert before and all(after[name] >= before[name] for name in before) and after != before


@setting(("a", stub.fine, {}))
def metrics_are_documented(gateway, _):
    text = ask(gateway, None, "/metrics", "GET")[1].decode()
    served = set(re.findall(r"^# TYPE (\w+) (\w+)$", text, re.M))
    path = os.path.join(os.path.dirname(__file__), "../../../../docs/enr/reference/metrics.md")
    with open(path, encoding="utf-8") as file:
        listed = set(re.findall(r"^\| `(enr_gateway_\w+)` \| (\w+) ", file.read(), re.M))
    assert served and served == listed, served ^ listed


@setting(("a", stub.fine, {"toml": ["price_per_1k_tokens = 1000"]}))
def tokens_come_from_the_last_usage_object(gateway, a):
    usage = {"details": {"total_tokens": 99}, "total_tokens": 7}
    body = {"x": {"usage": {"total_tokens": 50}}, "text": '"usage": {', "usage": usage}
    a.answer = lambda handler, _: handler.send(200, body)
    assert ask(gateway, chat())[0].status == 200
    assert b'enr_gateway_tokens_total{provider="a"} 7\n' in ask(gateway, None, "/metrics", "GET")[1]


@setting(("a", stub.fine, {"toml": ["price_per_1k_tokens = 1000"]}), settings="cache_size_mb = 1")
def responses_are_cached(gateway, a):
    for stream in (False, True):
        first, again = ask(gateway, chat(stream=stream)), ask(gateway, chat(stream=stream))
        assert first[1] == again[1] and again[0].getheader("X-Enr-Cache") == "hit"
        assert first[0].getheader("Content-Type") == again[0].getheader("Content-Type")
    ask(gateway, chat(temperature=1))
    assert len(a.seen) == 3
    # Two uncached responses report 8 tokens each. The stream reports none, so it counts as its five
    # events and a quarter of the request's bytes.
    credits = 16 + 5 + len(json.dumps(chat(stream=True))) // 4
    assert b'enr_gateway_credits_total{provider="a"} %d\n' % credits in ask(gateway, None, "/metrics", "GET")[1]
    a.answer = stub.wrong
    assert [ask(gateway, chat("m", n=2))[0].status for _ in range(2)] == [500, 500]
    a.answer = stub.fine
    for i in range(40):  # 40 responses of 50 kB overflow the 1 MB cache
        a.answer = lambda handler, request: handler.send(200, stub.whole(request, "x" * 50000))
        ask(gateway, chat(seed=i))
    asked = len(a.seen)
    ask(gateway, chat(seed=39))
    assert len(a.seen) == asked
    ask(gateway, chat(seed=0))
    assert len(a.seen) == asked + 1


def a_loop_of_gateways_ends():
    class Place:
        def __init__(self):
            self.port = stub.free_port()
    places = [Place(), Place()]
    gateways = [Gateway(os.path.join(directory, f"gateway{i}"),
                        [("other", places[1 - i], 'models = ["m"]')], port=places[i].port)
                for i in range(2)]
    try:
        assert until(lambda: ask(gateways[0], chat())[0].status == 508)
    finally:
        for one in gateways:
            one.stop()


def enr(*words):
    return subprocess.run(["enr", *words], stdout=subprocess.PIPE, stderr=subprocess.STDOUT,
                          check=False, encoding="utf-8").stdout


def new_node(home, *command):
    """Runs `enr init` or `enr join`, and returns its output and the configuration that it wrote."""
    said = enr(*command, "--data-dir", home, "--address", f"127.0.0.1:{stub.free_port()}", "--http",
               f"127.0.0.1:{stub.free_port()}")
    with open(os.path.join(home, "enr.toml"), encoding="utf-8") as file:
        return said, file.read()


def a_node_runs_its_gateway():
    home = os.path.join(directory, "node")
    _, node = new_node(home, "init")
    released = threading.Event()

    def respond_when_released(handler, request):
        released.wait()
        stub.fine(handler, request)
    provider = Stub(respond_when_released)
    gateway = Gateway(home, [("studio", provider, "max_concurrency = 1")], node=node, command="node")

    def status():
        return enr("status", "--config", os.path.join(home, "enr.toml"))
    try:
        assert until(lambda: "The fleet is present and waiting for you." in status()), status()
        threads = [threading.Thread(target=ask, args=(gateway, chat())) for _ in range(2)]
        for thread in threads:
            thread.start()
        assert until(lambda: "studio              Working hard: m\n" in status()), status()
        queued = "A request for m is queued. All providers of the model are busy."
        assert until(lambda: queued in status()), status()
        released.set()
        for thread in threads:
            thread.join()
        assert gateway.stop() == 0
    finally:
        released.set()
        gateway.process.kill()
        provider.stop()


tests += [a_loop_of_gateways_ends, a_node_runs_its_gateway]
wanted = sys.argv[2:]
for test in tests:
    name = test.__name__.replace("_", " ")
    if wanted and test.__name__ not in wanted:
        continue
    try:
        test()
        print("ok", name, flush=True)
    except Exception:  # pylint: disable=broad-except
        traceback.print_exc(file=sys.stdout)
        print("not ok", name, flush=True)
