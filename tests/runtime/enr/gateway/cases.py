"""Situations from the operation of LLM gateways. Arguments select cases by a part of their name."""
import contextlib, copy, http.client, itertools, json, os, shutil, signal, socket, ssl, subprocess, sys
import tempfile, threading, time
from concurrent.futures import ThreadPoolExecutor
from http.server import BaseHTTPRequestHandler, ThreadingHTTPServer

ENR = os.environ.get("ENR", "enr")
FIRST_PORT = int(os.environ.get("DOLC_TEST_PORT", 0))  # 0: the system chooses the ports
PORTS = itertools.cycle(range(FIRST_PORT, FIRST_PORT + 100))
IDS, CASES, OPEN = itertools.count(1), [], []
WORDS = [f"w{i} " for i in range(20)]
TEXT, QUESTION = "".join(WORDS), "Say something. " * 40
KEYS = {"ann": ["--credits-per-day", "300"], "bob": ["--cloud"]}  # the options of `enr key add`
ANN, BOB = {"Authorization": "ann"}, {"Authorization": "bob"}  # see with_key
DONE = b"data: [DONE]\n\n"


def case(function):
    CASES.append(function)
    return function


def free_port():
    while True:
        with socket.socket() as probe:
            probe.setsockopt(socket.SOL_SOCKET, socket.SO_REUSEADDR, 1)
            try:
                probe.bind(("127.0.0.1", next(PORTS) if FIRST_PORT else 0))
                return probe.getsockname()[1]
            except OSError:
                pass


def until(condition, seconds=60):
    end = time.time() + seconds
    while not condition() and time.time() < end:
        time.sleep(0.03)
    return condition()


def avoid_midnight(seconds=120):
    """Daily limits are reset at 00:00 UTC, so a check that begins just before then has to wait."""
    left = 86400 - time.time() % 86400
    time.sleep(left + 1 if left < seconds else 0)


def add_keys(config, keys):
    """Adds API keys on a running admin, and returns them by name."""
    avoid_midnight(120 if keys else 0)
    return {name: subprocess.run([ENR, "key", "add", name, *options, "--config", config], check=True,
                                 capture_output=True, text=True).stdout.strip()
            for name, options in dict(keys).items()}


def with_key(headers, keys):
    """Replaces the name of a key in the headers by the key."""
    return {name: "Bearer " + keys[value] if value in keys else value for name, value in dict(headers).items()}


# ---- providers ----

class Call(BaseHTTPRequestHandler):
    """One request to a stub provider."""
    protocol_version, disable_nagle_algorithm = "HTTP/1.1", True

    def log_message(self, *_):
        pass

    def do_GET(self):
        stub = self.server
        if self.path.endswith("/api/ps"):
            self.whole(200, {"models": [{"name": name} for name in stub.loaded]})
        elif stub.listing:
            stub.listing(self)
        else:
            self.whole(200, {"object": "list", "data": [{"id": name} for name in stub.models]})

    def do_POST(self):
        self.raw = self.rfile.read(int(self.headers["Content-Length"]))
        self.body = json.loads(self.raw) if self.raw[:1] == b"{" else {}
        self.id = f"chatcmpl-{next(IDS)}"
        self.server.calls.append(copy.copy(self))  # the connection's next request changes self
        self.server.bodies.append(self.body)
        self.server.answer(self)

    def whole(self, status, body, **headers):
        data = body if isinstance(body, bytes) else json.dumps(body).encode()
        self.send_response(status)
        for name, value in {"Content_Type": "application/json", "Content_Length": len(data), **headers}.items():
            self.send_header(name.replace("_", "-"), str(value))
        self.end_headers()
        self.wfile.write(data)

    def open(self):
        self.send_response(200)
        self.send_header("Content-Type", "text/event-stream")
        self.send_header("Transfer-Encoding", "chunked")
        self.end_headers()

    def put(self, data):
        """Sends one HTTP chunk. An empty one ends the answer."""
        self.wfile.write(b"%x\r\n%s\r\n" % (len(data), data))

    def event(self, delta=None, finish=None, **more):
        choices = [] if delta is None else [{"index": 0, "delta": delta, "finish_reason": finish}]
        return b"data: %s\n\n" % json.dumps({"id": self.id, "object": "chat.completion.chunk", "created": 1,
                                             "model": self.body["model"], "choices": choices, **more}).encode()

    def usage(self, count=len(WORDS)):
        return {"prompt_tokens": 150, "completion_tokens": count, "total_tokens": 150 + count}

    def plan(self):
        """The words of the answer. Like llama.cpp, it continues a final message of the assistant."""
        last = self.body.get("messages", [{}])[-1]
        begun = last["content"].count("w") if last.get("role") == "assistant" else 0
        return WORDS[begun:][:self.body.get("max_completion_tokens", self.body.get("max_tokens"))]

    def events(self):
        """A correct stream. As with OpenAI, it has usage only if the request asks for it."""
        words = self.plan()
        wanted = (self.body.get("stream_options") or {}).get("include_usage")
        return [self.event({"role": "assistant", "content": ""}), *(self.event({"content": w}) for w in words),
                self.event({}, "stop"), *([self.event(usage=self.usage(len(words)))] if wanted else []), DONE]

    def result(self):
        message = {"role": "assistant", "content": "".join(self.plan())}
        return {"id": self.id, "object": "chat.completion", "model": self.body["model"],
                "choices": [{"index": 0, "message": message, "finish_reason": "stop"}], "usage": self.usage()}

    def stream(self, pieces, pause=0, end=True):
        self.open()
        for piece in pieces:
            self.put(piece)
            time.sleep(pause)
        if end:
            self.put(b"")

    def die(self):
        self.close_connection = True
        self.connection.shutdown(socket.SHUT_RDWR)


def fine(call):
    if [m["role"] for m in call.body.get("messages", [])[-2:]] == ["assistant"] * 2:
        call.whole(400, {"error": {"message": "two messages of the assistant at the end"}})
    elif call.path.endswith("/embeddings"):
        call.whole(200, {"model": call.body["model"], "data": [{"index": 0, "embedding": [0.5]}]})
    elif call.body.get("stream"):
        call.stream(call.events())
    else:
        call.whole(200, call.result())


def slow(seconds):
    return lambda call: (time.sleep(seconds), fine(call))


def dies_after(words):
    return lambda call: (call.stream(call.events()[:1 + words], 0.005, end=False), call.die())


def error_event(code=500):
    return b"data: %s\n\n" % json.dumps({"error": {"message": "the engine has died", "code": code}}).encode()


class Stub(ThreadingHTTPServer):
    """A provider. `toml` has its further lines in enr.toml."""
    daemon_threads, request_queue_size = True, 128

    def __init__(self, answer=fine, toml="", models=("m",), listing=None, host="127.0.0.1", port=None):
        self.address_family = socket.AF_INET6 if ":" in host else socket.AF_INET
        super().__init__((host, port or free_port()), Call)
        self.answer, self.toml, self.models, self.listing = answer, toml, list(models), listing
        self.calls, self.bodies, self.loaded = [], [], []
        self.url = f"http://{f'[{host}]' if ':' in host else host}:{self.server_port}/v1"
        threading.Thread(target=self.serve_forever, args=(0.02,), daemon=True).start()
        OPEN.append(self)

    def handle_error(self, *_):
        pass

    def close(self):
        self.shutdown()
        self.server_close()


# ---- the gateway and its client ----

class Answer:
    def __init__(self, response, raw):
        self.status, self.header, self.raw = response.status, response.getheader, raw
        lines = [line[5:].strip() for line in raw.splitlines() if line.startswith(b"data:")]
        self.events = [json.loads(line) for line in lines if line != b"[DONE]"]
        self.errors = [event["error"] for event in self.events if "error" in event]
        self.deltas = [choice["delta"] for event in self.events for choice in event.get("choices", [])]
        self.text = "".join(delta.get("content") or "" for delta in self.deltas)
        self.good = self.status == 200 and self.text == TEXT and not self.errors

    def __str__(self):
        if self.events:
            return f"status {self.status}, {self.text.count('w')} words, errors {[e['message'] for e in self.errors]}"
        return f"status {self.status}, {self.raw[:130]!r}"


class Gateway:
    """`enr gateway` in front of providers, which are named p0, p1 and so on. With `keys`, it is a
    node instead."""

    def __init__(self, *providers, settings="", files=(), env=(), port=None, node="", wait=True, keys=()):
        self.folder, self.port = tempfile.mkdtemp(), port or free_port()
        self.command, self.keys = "node" if keys else "gateway", {}
        text = f'[node]\nkey_file = "node.key"\nrole = "Leaf"\nregion = 0\n{node}\n'
        if keys:
            text, settings = self.found_network(), settings + "\nrequire_key = true"
        text += f'[gateway]\naddress = "127.0.0.1:{self.port}"\ndiscover_ports = []\n{settings}\n'
        for i, provider in enumerate(providers):
            text += f'[[gateway.providers]]\nname = "p{i}"\nurl = "{provider.url}"\n{provider.toml}\n'
        for name, content in {"enr.toml": text, **dict(files)}.items():
            self.write(name, content)
        self.env = {**{k: v for k, v in os.environ.items() if not k.lower().endswith("_proxy")}, **dict(env)}
        self.start()
        OPEN.append(self)
        if wait and not until(lambda: self.log().count(" gateway.") > len(providers)):
            raise RuntimeError("the gateway does not start: " + self.log())
        self.keys = add_keys(self.folder + "/enr.toml", keys)

    def found_network(self):
        """Returns the new node's settings."""
        port, http = [one for one in {free_port() for _ in range(3)} if one != self.port][:2]
        subprocess.run([ENR, "init", "--data-dir", self.folder, "--address", f"127.0.0.1:{port}",
                        "--http", f"127.0.0.1:{http}"], check=True, capture_output=True)
        with open(self.folder + "/enr.toml") as file:
            return file.read()

    def start(self):
        with open(self.folder + "/log", "w") as log:
            self.process = subprocess.Popen([ENR, self.command, "--config", self.folder + "/enr.toml"],
                                            stderr=log, env=self.env)

    def write(self, name, content):
        with open(f"{self.folder}/{name}", "w") as file:
            file.write(content)

    def log(self):
        with open(self.folder + "/log") as file:
            return file.read()

    def reload(self):
        """Sends SIGHUP, and returns whether the gateway has accepted its settings."""
        seen = len(self.log())
        self.process.send_signal(signal.SIGHUP)
        assert until(lambda: "gateway.reload" in self.log()[seen:]), self.log()
        return "gateway.reloaded" in self.log()[seen:]

    def edit(self, old, new):
        with open(self.folder + "/enr.toml") as file:
            self.write("enr.toml", file.read().replace(old, new))

    def send(self, body=None, path="/v1/chat/completions", method="POST", headers=(), timeout=60):
        connection = http.client.HTTPConnection("127.0.0.1", self.port, timeout=timeout)
        connection.request(method, path, json.dumps(body).encode() if isinstance(body, dict) else body,
                           with_key(headers, self.keys))
        return connection

    def ask(self, *more, **named):
        connection = self.send(*more, **named)
        try:
            response = connection.getresponse()
            return Answer(response, response.read())
        finally:
            connection.close()

    def total(self, what):
        """The sum of a number in /status over all providers."""
        status = json.loads(self.ask(None, "/status", "GET", BOB if self.keys else ()).raw)
        return sum(provider[what] for provider in status["providers"])

    def close(self):
        """A clean exit lets a sanitized build report leaks."""
        self.process.terminate()
        status, log = self.process.wait(), self.log()
        shutil.rmtree(self.folder)
        assert status == 0 or "cannot listen" in log, f"exit status {status}: {log}"


def chat(content=QUESTION, model="m", **more):
    return {"model": model, "messages": [{"role": "user", "content": content}], **more}


def together(count, function):
    with ThreadPoolExecutor(count) as pool:
        return list(pool.map(function, range(count)))


def main():
    chosen = [c for c in CASES if len(sys.argv) < 2 or any(word in c.__name__ for word in sys.argv[1:])]
    right = 0
    for one in chosen:
        try:
            one()
            while OPEN:
                OPEN.pop().close()
            right += 1
            print("ok", one.__name__.replace("_", " "), flush=True)
        except Exception as why:
            kind = "" if isinstance(why, AssertionError) else type(why).__name__ + ": "
            print(f"not ok {one.__name__.replace('_', ' ')}\n# {kind}{why}", flush=True)
        while OPEN:
            with contextlib.suppress(AssertionError):
                OPEN.pop().close()
    sys.exit(right != len(chosen))


# ---- A. Accounting ----

PRICE = "price_per_1k_tokens = 1000"  # one credit for a token; an answer of the stub has 170 tokens


@case
def a1_stream_without_include_usage_is_charged():
    gateway = Gateway(Stub(toml=PRICE), keys=KEYS)
    answers = [gateway.ask(chat(stream=True), headers=ANN) for _ in range(10)]
    served, credits = sum(a.status == 200 for a in answers), gateway.total("credits")
    assert served <= 3 and credits >= 85, f"a budget for 2 answers gave {served}; {credits} credits were charged"
    assert all(event["choices"] for event in answers[0].events), "a usage chunk that the client did not ask for"


@case
def a2_hanging_up_before_the_usage_chunk_is_charged():
    gateway = Gateway(Stub(lambda c: (c.stream(c.events()[:-2], end=False), time.sleep(60)), PRICE), keys=KEYS)
    connection = gateway.send(chat(stream=True, stream_options={"include_usage": True}), headers=ANN)
    response = connection.getresponse()
    while b'"stop"' not in response.readline():
        pass
    response.close(), connection.close()
    assert until(lambda: gateway.total("credits") >= 85), \
        f"the client has the whole text; {gateway.total('credits')} credits were charged"


@case
def a3_concurrent_requests_keep_the_budget():
    gateway = Gateway(Stub(slow(0.1), PRICE + "\nmax_concurrency = 2"), keys=KEYS)
    together(30, lambda _: gateway.ask(chat(max_tokens=20), headers=ANN))
    credits = gateway.total("credits")
    assert 0 < credits <= 300 + 2 * 170, f"{credits} credits were spent of a budget of 300, with 2 slots"


@case
def a4_usage_is_found_before_a_long_field():
    gateway = Gateway(Stub(lambda c: c.whole(200, {**c.result(), "prompt_token_ids": list(range(900))}), PRICE))
    gateway.ask(chat())
    assert gateway.total("credits") == 170, f"{gateway.total('credits')} credits instead of 170"


@case
def a5_disconnecting_before_any_output_costs_the_prompt():
    stub, body = Stub(slow(60), PRICE), chat()
    gateway = Gateway(stub, keys=KEYS)
    connection = gateway.send(body, headers=ANN)
    assert until(lambda: stub.calls)
    connection.close()
    assert until(lambda: gateway.total("credits") == len(json.dumps(body)) // 4), gateway.total("credits")


@case
def a6_a_batch_is_not_charged_as_its_first_prompt():
    response = {"choices": [{"text": "x" * 400}] * 3, "usage": {"total_tokens": 7}}
    gateway = Gateway(Stub(lambda c: c.whole(200, response), PRICE))
    gateway.ask({"model": "m", "prompt": ["a", "b", "c"]}, "/v1/completions")
    assert gateway.total("credits") >= 300, f"{gateway.total('credits')} credits for 1,200 bytes"


@case
def a7_every_limit_is_reserved():
    for limits in {"n_predict": 1000}, {"n": 1000}, {"max_completion_tokens": 2**64 - 1}:
        stub = Stub(lambda c: (time.sleep(0.2), c.whole(200, {"usage": {"total_tokens": 1000}})), PRICE)
        gateway = Gateway(stub, keys=KEYS)
        together(4, lambda _: gateway.ask(chat("hi", max_tokens=1, **limits), headers=ANN))
        assert len(stub.calls) == 1, f"{len(stub.calls)} requests with {limits}"


@case
def a8_an_error_does_not_reveal_unpaid_output():
    stub = Stub(lambda c: c.whole(500, {"error": {"message": "Failed to parse: " + TEXT}}), PRICE)
    answer = Gateway(stub, keys=KEYS).ask(chat(), headers=ANN)
    assert answer.status >= 500 and TEXT.encode() not in answer.raw, answer


# ---- B. How an answer ends ----

@case
def b1_error_event_before_any_text_goes_to_another_provider():
    gateway = Gateway(Stub(lambda c: c.stream([error_event(), DONE])), Stub(toml="priority = 1"))
    answer = gateway.ask(chat(stream=True))
    assert answer.good and gateway.total("failures") == 1, f"{answer}; {gateway.total('failures')} failures counted"


@case
def b2_a_stream_with_an_error_is_not_cached():
    stub = Stub(lambda c: c.stream([*c.events()[:4], error_event(), DONE]))
    gateway = Gateway(stub, settings="cache_size_mb = 1")
    gateway.ask(chat(stream=True))
    stub.answer = fine
    answer = gateway.ask(chat(stream=True))
    assert answer.good, f"the provider is well again, but: {answer}; X-Enr-Cache: {answer.header('X-Enr-Cache')}"


@case
def b3_done_without_a_space_ends_a_stream():
    gateway = Gateway(Stub(lambda c: c.stream([e.replace(b"data: ", b"data:") for e in c.events()])))
    answer = gateway.ask(chat(stream=True))
    assert answer.good and not gateway.total("failures"), f"{answer}; {gateway.total('failures')} failures counted"


@case
def b4_an_empty_stream_goes_to_another_provider():
    answer = Gateway(Stub(lambda c: c.stream([])), Stub(toml="priority = 1")).ask(chat(stream=True))
    assert answer.good, answer


# ---- C. Continuing a stream ----

def broken_pair():
    return Gateway(Stub(dies_after(8), PRICE), Stub(toml=PRICE + "\npriority = 1\nsupports_prefill = true"))


@case
def c1_a_continued_stream_has_one_id_and_one_role():
    answer = broken_pair().ask(chat(stream=True))
    ids, roles = {event["id"] for event in answer.events}, sum("role" in delta for delta in answer.deltas)
    assert answer.good and len(ids) == roles == 1, f"{len(ids)} ids and {roles} roles; {answer}"


@case
def c2_a_continued_stream_keeps_max_tokens():
    answer = broken_pair().ask(chat(stream=True, max_tokens=10))
    assert answer.text.count("w") <= 10 and not answer.errors, f"max_tokens is 10: {answer}"


@case
def c3_an_answer_with_a_grammar_is_not_continued():
    other = Stub(toml="priority = 1\nsupports_prefill = true")
    Gateway(Stub(dies_after(8)), other).ask(chat(stream=True, grammar='root ::= "{" [a-z]+ "}"'))
    assert not other.calls, "the second provider begins the grammar again in the middle of the text"


# ---- D. Health and time limits ----

CLOUD = 'kind = "Cloud"\nfallback_model = "small"'


@case
def d1_a_long_answer_without_a_stream_is_not_silence():
    def writes(call):  # 2 s of steady work; without a stream, no byte comes before the end
        call.stream(call.events(), 0.1) if call.body.get("stream") else slow(2)(call)
    stubs = [Stub(writes), Stub(writes)]
    answer = Gateway(*stubs, settings='idle_timeout = "1s"\nrequest_timeout = "60s"').ask(chat())
    assert answer.status == 200, f"begun and aborted {sum(len(s.calls) for s in stubs)} times: {answer}"


@case
def d2_one_clients_bad_requests_do_not_send_others_to_the_cloud():
    def local(call):
        bad = call.body["messages"][0]["content"] == "bad"
        call.whole(500, {"error": {"message": "this model takes no images"}}) if bad else fine(call)
    gateway = Gateway(Stub(local), Stub(toml=CLOUD, models=["small"]), keys=KEYS)
    together(4, lambda _: gateway.ask(chat("bad"), headers=ANN))
    answer = gateway.ask(chat("private"), headers=BOB)
    assert answer.header("X-Enr-Provider") == "p0", "the local machine is well, and the cloud got the next prompt"


@case
def d3_retry_after_is_respected():
    limited = Stub(lambda c: c.whole(429, {"error": {"message": "slow down"}}, Retry_After=30))
    gateway = Gateway(limited, Stub(toml="priority = 1"))
    assert all(gateway.ask(chat()).status == 200 for _ in range(20))
    assert len(limited.calls) <= 2, f"{len(limited.calls)} of 20 requests went to it after Retry-After: 30"


@case
def d4_a_provider_that_is_starting_gives_503_not_404():
    answer = Gateway(Stub(listing=lambda c: c.whole(503, {"error": {"message": "Loading model"}})),
                     settings='request_timeout = "30s"').ask(chat())
    assert answer.status in (503, 504), answer


@case
def d5_a_request_is_sent_to_one_provider_at_most_twice():
    stub = Stub(slow(0.3), "max_concurrency = 8")
    gateway = Gateway(stub)
    together(8, lambda _: gateway.ask(chat()))  # leaves open connections
    stub.answer = lambda call: (time.sleep(0.1), call.die())  # a worker that crashes on the request
    gateway.ask(chat())
    assert len(stub.calls) <= 8 + 2, f"the provider got the same POST {len(stub.calls) - 8} times"


@case
def d6_a_request_crashes_at_most_three_providers():
    stubs = [Stub(lambda c: c.die()) for _ in range(5)]
    answer = Gateway(*stubs).ask(chat())
    assert answer.status == 502 and sum(bool(s.calls) for s in stubs) == 3, answer


# ---- E. The length of a request ----

@case
def e1_an_image_is_not_counted_as_text():
    image = {"type": "image_url", "image_url": {"url": "data:image/jpeg;base64," + "QUJD" * 75000}}
    answer = Gateway(Stub(toml="context_length = 32768")).ask(chat([{"type": "text", "text": "What is this?"}, image]))
    assert answer.status == 200, f"a photo of 225 kB: {answer}"


@case
def e2_context_overflow_goes_to_a_larger_provider():
    error = {"error": {"code": 400, "type": "exceed_context_size_error", "n_prompt_tokens": 5000, "n_ctx": 4096,
                       "message": "request (5000 tokens) exceeds the available context size (4096 tokens)"}}
    answer = Gateway(Stub(lambda c: c.whole(400, error)), Stub(toml="priority = 1\ncontext_length = 131072")).ask(chat())
    assert answer.status == 200, answer


# ---- F. Names of models, and who answers ----

OLLAMA = 'kind = "Ollama"'


@case
def f1_a_second_model_key_does_not_get_round_the_list_of_models():
    cloud = Stub(toml='kind = "Cloud"\nmodels = ["small"]')
    Gateway(cloud).ask(b'{"model": "small", "messages": [{"role": "user", "content": "Hi"}], "model": "dear"}')
    assert all(body["model"] == "small" for body in cloud.bodies), "only small is configured; the provider ran dear"


@case
def f2_embeddings_have_no_fallback_model():
    answer = Gateway(Stub(lambda c: c.whole(503, {"error": {"message": "busy"}}), models=["embed"]),
                     Stub(toml=CLOUD, models=["small"])).ask({"model": "embed", "input": "hi"}, "/v1/embeddings")
    assert answer.status != 200, f"vectors of another model: {answer}"


@case
def f4_a_cold_model_is_loaded_on_one_machine():
    stubs = [Stub(lambda c: (c.server.loaded.append("m"), fine(c)), OLLAMA) for _ in range(3)]
    gateway = Gateway(*stubs)
    for i in range(15):
        gateway.ask(chat(f"question {i}"))
    assert sum(bool(s.calls) for s in stubs) == 1, f"15 requests, one at a time: {[len(s.calls) for s in stubs]}"


@case
def f5_a_conversation_stays_on_one_machine():
    gateway, body, names = Gateway(Stub(), Stub(), Stub()), chat(), []
    for i in range(20):
        names.append(gateway.ask(body).header("X-Enr-Provider"))
        body["messages"] += [{"role": "assistant", "content": TEXT}, {"role": "user", "content": f"And {i}?"}]
    assert len(set(names)) == 1, names


@case
def f7_the_names_of_one_model_fail_over():
    names = ["tiny:latest", "/models/Tiny.gguf", "tiny-q8"]
    stubs = [Stub(lambda c: c.whole(404, {"error": "gone"}), models=[name]) for name in names]
    gateway = Gateway(*stubs, settings='aliases = { tiny = ["tiny-q8"] }')
    assert [model["id"] for model in json.loads(gateway.ask(None, "/v1/models", "GET").raw)["data"]] == ["tiny"]
    for name in "tiny", *names:
        gateway.ask(chat(model=name))
    assert [[body["model"] for body in stub.bodies] for stub in stubs] == [[name] * 4 for name in names]


@case
def f8_only_keys_that_allow_it_reach_the_cloud():
    cloud = Stub(toml=CLOUD, models=["small"])
    gateway = Gateway(cloud, keys=KEYS)
    assert [gateway.ask(chat(model=name), headers=ANN).status for name in ("m", "small")] == [404, 403]
    assert not cloud.calls and gateway.ask(chat(), headers=BOB).status == 200


@case
def f6_one_model_can_be_retrieved():
    answer = Gateway(Stub(models=["org/m:8b"])).ask(None, "/v1/models/org/m:8b", "GET")
    assert answer.status == 200 and json.loads(answer.raw)["id"] == "org/m:8b", answer


# ---- G. Clients must not see each other ----

@case
def g1_the_cache_is_separate_for_each_key():
    gateway = Gateway(Stub(), settings="cache_size_mb = 1", keys=KEYS)
    gateway.ask(chat(), headers=ANN)
    assert not gateway.ask(chat(), headers=BOB).header("X-Enr-Cache"), "bob got the answer of ann, marked as a hit"


# ---- H. HTTP ----

@case
def h1_http_proxy_is_not_used_for_this_machine():
    proxy = Stub()
    Gateway(Stub(), env={"http_proxy": proxy.url[:-3]}).ask(chat("private"))
    assert not proxy.calls, "the prompt for 127.0.0.1 went to the proxy"


@case
def h2_a_page_on_localhost_passes_cors():
    gateway, origin = Gateway(Stub()), {"Origin": "http://localhost:5173"}
    before = gateway.ask(None, method="OPTIONS", headers={
        **origin, "Access-Control-Request-Method": "POST", "Access-Control-Request-Headers": "authorization"})
    allowed = gateway.ask(chat(), headers=origin).header("Access-Control-Allow-Origin")
    assert before.status in (200, 204) and allowed, f"preflight: {before.status}; Allow-Origin: {allowed}"


@case
def h3_half_a_surrogate_pair_reaches_the_provider():
    answer = Gateway(Stub()).ask(chat("output of a tool, cut in an emoji: \ud83d"))
    assert answer.status == 200, answer


@case
def h4_a_redirect_is_no_answer():
    other = Stub(toml="priority = 1")
    moved = Stub(lambda c: c.whole(308, b"", Location=other.url + "/chat/completions"))
    answer = Gateway(moved, other).ask(chat())
    assert answer.status == 200, f"{answer}; Location: {answer.header('Location')}"


@case
def h5_streams_tell_nginx_not_to_buffer():
    assert Gateway(Stub()).ask(chat(stream=True)).header("X-Accel-Buffering") == "no", "no X-Accel-Buffering: no"


@case
def h6_the_key_is_checked_before_the_body_is_read():
    with socket.create_connection(("127.0.0.1", Gateway(Stub(), keys=KEYS).port), 60) as client:
        client.sendall(b"POST /v1/chat/completions HTTP/1.1\r\nHost: x\r\nExpect: 100-continue\r\n"
                       b"Content-Length: 30000000\r\n\r\n")
        line = client.recv(200).split(b"\r\n")[0]
    assert b" 401" in line, f"a client without a key may send 30 MB: {line}"


@case
def h7_request_id_and_rate_limits_reach_the_client():
    stub = Stub(lambda c: c.whole(200, c.result(), X_Request_Id="req-1", X_Ratelimit_Remaining_Tokens=5))
    assert Gateway(stub).ask(chat()).header("X-Request-Id"), "no X-Request-Id"


@case
def h8_responses_and_rerank_are_passed_on():
    gateway = Gateway(Stub(lambda c: c.whole(200, {"id": "r"})))
    statuses = [gateway.ask({"model": "m", "input": "hi"}, path).status for path in ("/v1/responses", "/v1/rerank")]
    assert statuses == [200, 200], statuses


@case
def h9_a_foreign_host_is_refused():
    gateway = Gateway(Stub(), settings='allowed_origins = ["https://ai.example.org"]')
    hosts = ["evil.example:7948", "localhost:7948", "[::1]:7948", "ai.example.org"]
    statuses = [gateway.ask(None, "/status", "GET", {"Host": host}).status for host in hosts]
    assert statuses == [403, 200, 200, 200], statuses


@case
def h10_https_uses_the_users_certificate():
    pem = subprocess.run("openssl req -x509 -newkey ec -pkeyopt ec_paramgen_curve:P-256 -nodes -keyout - "
                         "-subj /CN=enr -addext subjectAltName=IP:127.0.0.1".split(),
                         capture_output=True, text=True, check=True).stdout
    at = pem.index("-----BEGIN CERTIFICATE")
    gateway = Gateway(Stub(), settings='tls_certificate_file = "crt"\ntls_key_file = "key"',
                      files={"key": pem[:at], "crt": pem[at:]})
    client = http.client.HTTPSConnection("127.0.0.1", gateway.port, timeout=60,
                                         context=ssl.create_default_context(cadata=pem[at:]))
    client.request("POST", "/v1/chat/completions", json.dumps(chat(stream=True)))
    response = client.getresponse()
    assert Answer(response, response.read()).good


# ---- I. Changing the configuration ----

@case
def i1_sighup_applies_require_key():
    gateway = Gateway(Stub(), keys=KEYS)
    gateway.edit("require_key = true", "require_key = 5")
    assert not gateway.reload() and gateway.ask(chat()).status == 401
    gateway.edit("require_key = 5", "")
    assert gateway.reload() and gateway.ask(chat()).status == 200


@case
def i3_a_stream_outlives_the_removal_of_its_provider():
    released = threading.Event()

    def pauses(call):
        call.stream(call.events()[:5], end=False)
        released.wait(60)
        for event in *call.events()[5:], b"":
            call.put(event)
    old, new = Stub(pauses), Stub()
    gateway = Gateway(old)
    response = gateway.send(chat(stream=True)).getresponse()
    gateway.edit(f'"p0"\nurl = "{old.url}', f'"new"\nurl = "{new.url.removesuffix("/v1")}')
    assert gateway.reload() and gateway.ask(chat()).header("X-Enr-Provider") == "new"
    assert new.calls[0].path == "/v1/chat/completions"
    released.set()
    assert Answer(response, response.read()).good


@case
def i2_a_second_gateway_on_the_same_port_fails():
    old = Gateway(Stub())
    new = Gateway(Stub(models=["other"]), port=old.port, wait=False)
    until(lambda: new.process.poll() is not None)
    statuses = [old.ask(chat()).status for _ in range(20)]
    assert new.process.poll(), f"both run; the first one's model works {statuses.count(200)} times of 20"


# ---- J. Ollama's API ----

def lines_of(answer):
    return [json.loads(line) for line in answer.raw.splitlines()]


@case
def j1_a_chat_with_tools_and_images_is_translated():
    def calls_a_tool(call):
        parts = [{"name": "lookup", "arguments": '{"city":\n'}, {"arguments": ' "Zürich"}'}]
        call.stream([call.event({"reasoning_content": "hm"}),
                     *(call.event({"tool_calls": [{"index": 0, "function": part}]}) for part in parts),
                     call.event({}, "tool_calls"), call.event(usage=call.usage(7)), DONE])
    stub, tools = Stub(calls_a_tool), [{"type": "function", "function": {"name": "lookup"}}]
    messages = [{"role": "user", "content": "?", "images": ["iVBOR"]},
                {"role": "assistant", "tool_calls": [{"function": {"name": "f", "arguments": {"a": '"'}}}]},
                {"role": "tool", "content": "5"}]
    thought, called, done = lines_of(Gateway(stub).ask(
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


@case
def j2_the_other_calls_are_translated():
    stub = Stub()
    gateway = Gateway(stub)

    def ask(path, **body):
        return json.loads(gateway.ask({"model": "m", "stream": False, **body}, "/api/" + path).raw)
    assert ask("generate", prompt="p", system="s")["response"] == TEXT
    assert [message["content"] for message in stub.bodies[0]["messages"]] == ["s", "p"]
    assert ask("generate").items() >= {"response": "", "done_reason": "load"}.items()
    assert ask("embed", input="a")["embeddings"] == [[0.5]] and ask("embeddings", prompt="a")["embedding"] == [0.5]
    assert "details" in ask("show") and "Known models: m." in ask("show", model="x")["error"]
    assert [one["name"] for one in json.loads(gateway.ask(None, "/api/tags", "GET").raw)["models"]] == ["m:latest"]
    stub.answer = lambda call: call.whole(400, {"error": {"message": "too odd"}})
    assert ask("generate", prompt="p") == {"error": "too odd"}


@case
def j3_another_engine_continues_ollamas_stream():
    def dies(call):
        call.whole(200, b"".join(json.dumps({"model": "m", "message": {"role": "assistant", "content": word},
                                             "done": False}).encode() + b"\n" for word in WORDS[:4]),
                   Content_Type="application/x-ndjson")
    ollama, body = Stub(dies, OLLAMA), chat(options={"num_predict": 10, "num_ctx": 99})
    lines = lines_of(Gateway(ollama, Stub(toml='kind = "LlamaCpp"\npriority = 1')).ask(body, "/api/chat"))
    assert (ollama.calls[0].path, ollama.bodies[0]) == ("/api/chat", body)
    assert [line["message"]["content"] for line in lines] == WORDS[:10] + [""] and lines[-1]["eval_count"] == 10


@case
def j4_tool_results_are_matched_by_name():
    stub = Stub()
    messages = [{"role": "assistant", "tool_calls": [{"function": {"name": name}} for name in "wt"]},
                *({"role": "tool", "tool_name": name, "content": name} for name in "tw")]
    Gateway(stub).ask({"model": "m", "messages": messages}, "/api/chat")
    assistant, *results = stub.bodies[0]["messages"]
    assert ({call["id"]: call["function"]["name"] for call in assistant["tool_calls"]} ==
            {result["tool_call_id"]: result["content"] for result in results})


# ---- K. Hostile or awkward clients and providers ----

@case
def k1_a_huge_id_is_not_repeated_in_a_continuation():
    def dies(call):
        call.id = "x" * 100_000
        dies_after(1)(call)
    answer = Gateway(Stub(dies), Stub(toml="supports_prefill = true\npriority = 1")).ask(chat(stream=True))
    assert answer.good and len(answer.raw) < 300_000, len(answer.raw)


@case
def k2_costly_or_ambiguous_bodies_are_refused():
    stub = Stub(toml="context_length = 5000")
    gateway = Gateway(stub)
    disguised = json.dumps(chat([{"type": "image", "TYPE": "text", "Text": "word " * 9000}])).encode()
    answers = [gateway.ask({"model": "m", "prompt": "p", "images": ["a"] * 400_000}, "/api/generate"),
               gateway.ask(rb'{"model":"m","options":{"num_predict":1,"num_pr\u0065dict":9}}', "/api/chat"),
               gateway.ask(disguised)]
    assert [answer.status for answer in answers] == [400] * 3 and b"1 MiB" in answers[0].raw and not stub.calls


@case
def k3_a_limit_that_the_provider_ignores_saves_nothing():
    gateway = Gateway(Stub(lambda c: c.stream(c.events()[:22]), PRICE))
    body = chat(stream=True, max_output_tokens=1)
    assert gateway.ask(body).good and gateway.total("credits") == len(json.dumps(body)) // 4 + len(WORDS)


@case
def k4_provoked_error_events_do_not_send_others_to_the_cloud():
    gateway = Gateway(Stub(lambda c: c.stream([error_event()]) if "bad" in c.body else fine(c)), Stub(toml=CLOUD))
    for _ in range(4):
        gateway.ask(chat(stream=True, bad=True))
    assert gateway.ask(chat()).header("X-Enr-Provider") == "p0"


@case
def k5_a_narrowed_key_does_not_renew_a_quota():
    gateway = Gateway(Stub(toml=PRICE), keys=KEYS)
    assert [gateway.ask(chat(), headers=ANN).status for _ in range(3)] == [200, 200, 429]
    gateway.keys["bob"] = subprocess.check_output(
        [ENR, "key", "narrow", gateway.keys["ann"], "--credits-per-day", "9000"], text=True).strip()
    assert gateway.ask(chat(), headers=BOB).status == 429


@case
def k6_the_only_provider_may_take_long_to_load():
    assert Gateway(Stub(slow(2)), settings='idle_timeout = "1s"').ask(chat("?", stream=True)).good


@case
def k7_a_response_is_continued_where_it_is_stored():
    stranger = Stub(lambda c: c.whole(400, {"error": {"code": "previous_response_not_found"}}))
    gateway = Gateway(stranger, Stub(toml="priority = 1"))
    assert gateway.ask({"model": "m", "previous_response_id": "r"}, "/v1/responses").status == 200


@case
def k8_a_stalled_stream_does_not_count_as_a_slow_one():
    def stalls(call):
        call.stream([b"".join(call.events()[:5])], end=False)
        threading.Event().wait(60)
    gateway = Gateway(Stub(stalls), settings='idle_timeout = "3s"')
    assert gateway.ask(chat(stream=True)).errors
    (provider,) = json.loads(gateway.ask(None, "/status", "GET").raw)["providers"]
    assert provider["tokens_per_second"] not in (0, 1), provider


if __name__ == "__main__":
    main()
