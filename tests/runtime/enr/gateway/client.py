"""A gateway in front of stub model servers, and the requests that the checks send to gateways."""
import concurrent.futures
import http.client
import json
import signal
import time

from lab import TIMEOUT_S, Node, enr, expect, until
from lab.keys import provide_keys
from lab.models import TEXT

QUESTION = "Say something. " * 40
PRICE = "price_per_1k_tokens = 1000"  # one credit for a token
KEYS = {"ann": ["--credits-per-day", "300"], "bob": ["--cloud"]}  # the options of `enr key add`
ANN, BOB = {"Authorization": "ann"}, {"Authorization": "bob"}  # see with_key


def chat(content=QUESTION, model="m", **more):
    return {"model": model, "messages": [{"role": "user", "content": content}], **more}


def together(count, function):
    with concurrent.futures.ThreadPoolExecutor(count) as pool:
        return list(pool.map(function, range(count)))


def avoid_midnight(seconds=120):
    """Daily limits are reset at 00:00 UTC, so a check that begins just before then has to wait."""
    left = 86400 - time.time() % 86400
    time.sleep(left + 1 if left < seconds else 0)


def add_keys(admin, keys):
    """Adds API keys on a running admin, and returns them by name."""
    avoid_midnight(120 if keys else 0)
    results = {name: admin.enr("key", "add", name, *more) for name, more in dict(keys).items()}
    for result in results.values():
        expect(result.returncode == 0, "enr key add: " + result.output)
    return {name: result.stdout.strip() for name, result in results.items()}


def with_key(headers, keys):
    """Replaces the name of a key in the headers by the key."""
    return {name: "Bearer " + keys[value] if value in keys else value
            for name, value in dict(headers).items()}


def provider(name, url, toml=""):
    return f'\n[[gateway.providers]]\nname = "{name}"\nurl = "{url}"\n{toml}\n'


class Answer:
    def __init__(self, response, raw):
        self.status, self.header, self.raw = response.status, response.getheader, raw
        lines = [line[5:].strip() for line in raw.splitlines() if line.startswith(b"data:")]
        self.events = [json.loads(line) for line in lines if line != b"[DONE]"]
        self.errors = [event["error"] for event in self.events if "error" in event]
        self.deltas = [one["delta"] for event in self.events for one in event.get("choices", [])]
        self.text = "".join(delta.get("content") or "" for delta in self.deltas)
        self.good = self.status == 200 and self.text == TEXT and not self.errors

    def __str__(self):
        if self.events:
            errors = [error["message"] for error in self.errors]
            return f"status {self.status}, {self.text.count('w')} words, errors {errors}"
        return f"status {self.status}, {self.raw[:130]!r}"


class Gateway(Node):
    """The only node of a network, with stubs as its providers. It closes them at the end of the
    check. Those without a name are p0, p1 and so on."""

    def __init__(self, lab, *stubs, settings="", files=(), environment=None, port=None, wait=True,
                 keys=()):
        super().__init__(lab)
        self.api_port, self.keys = port or lab.port(), {}
        self.url = f"http://127.0.0.1:{self.api_port}/v1"
        provide_keys(self, lab.unused_keys, "node.key", "root.key")
        result = enr("init", *self.options())
        expect(result.returncode == 0, "enr init: " + result.output)
        text = f'\n[gateway]\naddress = "127.0.0.1:{self.api_port}"\ndiscover_ports = []\n'
        text += ("require_key = true\n" if keys else "") + settings
        for i, stub in enumerate(stubs):
            text += provider(stub.name or f"p{i}", stub.url, stub.toml)
        self.write("enr.toml", text, "a")
        for name, content in dict(files).items():
            self.write(name, content)
        self.start(wait=False, environment=environment)
        lab.cleanups += [*(stub.close for stub in stubs), self.close]
        if wait:  # It logs one event when it listens, and one after the first probe of a provider.
            expect(until(lambda: self.log().count(" gateway.") > len(stubs)),
                   "the gateway does not start")
        self.keys = add_keys(self, keys)

    def close(self):
        """A clean exit lets a sanitized build report leaks."""
        self.stop()
        code = self.process.returncode
        expect(code == 0 or "cannot listen" in self.log(), f"the gateway's exit status is {code}")

    def reload(self):
        """Sends SIGHUP, and returns whether the gateway has accepted its settings."""
        seen = len(self.log())
        self.process.send_signal(signal.SIGHUP)
        expect(until(lambda: "gateway.reload" in self.log()[seen:]), "the gateway does not reload")
        return "gateway.reloaded" in self.log()[seen:]

    def edit(self, old, new):
        self.write("enr.toml", self.read("enr.toml").decode().replace(old, new))

    def send(self, body=None, path="/v1/chat/completions", method="POST", headers=()):
        connection = http.client.HTTPConnection("127.0.0.1", self.api_port, timeout=TIMEOUT_S)
        data = json.dumps(body).encode() if isinstance(body, dict) else body
        connection.request(method, path, data, with_key(headers, self.keys))
        return connection

    def ask(self, *more, **named):
        connection = self.send(*more, **named)
        try:
            response = connection.getresponse()
            return Answer(response, response.read())
        finally:
            connection.close()

    def get(self, path):
        return self.ask(None, path, "GET", BOB if self.keys else ()).raw

    def providers(self):
        return json.loads(self.get("/status"))["providers"]

    def total(self, what):
        """Returns the sum of a number in /status over all providers."""
        return sum(one[what] for one in self.providers())
