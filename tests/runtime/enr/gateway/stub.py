"""Scriptable stub providers, and a helper that runs a gateway in front of them."""
import json
import os
import signal
import socket
import subprocess
import threading
import time
from http.server import BaseHTTPRequestHandler, ThreadingHTTPServer

WORDS = ["It", " is", " not", " broken", "."]


class Handler(BaseHTTPRequestHandler):
    protocol_version = "HTTP/1.1"

    def log_message(self, *_):
        pass

    def setup(self):
        super().setup()
        self.server.stub.connections.append(self.connection)

    def send(self, status, body, kind="application/json", headers=()):
        data = body if isinstance(body, bytes) else json.dumps(body).encode()
        self.send_response(status)
        self.send_header("Content-Type", kind)
        self.send_header("Content-Length", str(len(data)))
        for name, value in headers:
            self.send_header(name, value)
        self.end_headers()
        self.wfile.write(data)

    def do_GET(self):
        stub = self.server.stub
        if stub.silent_probe:
            stub.ending.wait(20)
            return
        if self.path.endswith("/models"):
            self.send(200, {"object": "list", "data": [{"id": name} for name in stub.models]})
        elif self.path in stub.pages:
            self.send(200, stub.pages[self.path])
        else:
            self.send(404, {"error": {"message": "no such page"}})

    def do_POST(self):
        stub = self.server.stub
        body = self.rfile.read(int(self.headers["Content-Length"]))
        with stub.lock:
            stub.seen.append((self.path, dict(self.headers), body))
            stub.running += 1
            stub.most = max(stub.most, stub.running)
        try:
            stub.answer(self, json.loads(body))
        except (BrokenPipeError, ConnectionResetError):
            stub.disconnects += 1
        finally:
            with stub.lock:
                stub.running -= 1

    def disconnect(self):
        self.close_connection = True
        self.connection.shutdown(socket.SHUT_RDWR)

    def begin_stream(self):
        self.send_response(200)
        self.send_header("Content-Type", "text/event-stream")
        self.send_header("Transfer-Encoding", "chunked")
        self.end_headers()

    def chunk(self, data):
        self.wfile.write(b"%x\r\n%s\r\n" % (len(data), data))
        self.wfile.flush()


def event(text, model="m", **more):
    choice = {"index": 0, "delta": {"role": "assistant", "content": text}, "finish_reason": None}
    value = {"id": "c1", "object": "chat.completion.chunk", "created": 1, "model": model,
             "choices": [choice], **more}
    return b"data: " + json.dumps(value).encode() + b"\n\n"


def whole(request, text="".join(WORDS), **message):
    return {"id": "c1", "object": "chat.completion", "created": 1, "model": request["model"],
            "choices": [{"index": 0, "finish_reason": "stop",
                         "message": {"role": "assistant", "content": text, **message}}],
            "usage": {"prompt_tokens": 3, "completion_tokens": 5, "total_tokens": 8}}


def fine(handler, request):
    if handler.path.endswith("/embeddings"):
        handler.send(200, {"object": "list", "model": request["model"],
                           "data": [{"object": "embedding", "index": 0, "embedding": [0.5, -1.0]}],
                           "usage": {"prompt_tokens": 2, "total_tokens": 2}})
    elif request.get("tools"):
        call = {"id": "t1", "type": "function", "function": {
            "name": request["tools"][0]["function"]["name"], "arguments": "{\"city\": \"Bern\"}"}}
        handler.send(200, whole(request, None, tool_calls=[call]))
    elif request.get("stream"):
        handler.begin_stream()
        for word in WORDS:
            handler.chunk(event(word, request["model"]))
        handler.chunk(b"data: [DONE]\n\n")
        handler.chunk(b"")
    elif handler.path.endswith("/chat/completions"):
        handler.send(200, whole(request))
    else:
        handler.send(200, {"id": "c1", "object": "text_completion", "created": 1,
                           "model": request["model"], "choices": [
                               {"text": "".join(WORDS), "index": 0, "finish_reason": "stop",
                                "logprobs": None}]})


def slow(seconds):
    def answer(handler, request):
        if handler.server.stub.ending.wait(seconds):
            handler.disconnect()
        else:
            fine(handler, request)
    return answer


def in_pieces(handler, request):
    """Splits the stream in the middle of events and of UTF-8 characters."""
    handler.begin_stream()
    data = b"".join(event(word) for word in ["Grüße", " 🙂", "!"]) + b"data: [DONE]\n\n"
    for i in range(0, len(data), 7):
        handler.chunk(data[i:i + 7])
        time.sleep(0.002)
    handler.chunk(b"")


def wrong(handler, _):
    handler.send(500, {"error": {"message": "out of video memory", "type": "server_error"}})


def silent(handler, _):
    handler.server.stub.ending.wait(60)


def dies_at_once(handler, _):
    handler.disconnect()


def dies_in_the_middle(handler, request):
    if request.get("stream"):
        handler.begin_stream()
        for word in WORDS[:2]:
            handler.chunk(event(word))
    else:
        data = json.dumps(whole(request)).encode()
        handler.send_response(200)
        handler.send_header("Content-Type", "application/json")
        handler.send_header("Content-Length", str(len(data)))
        handler.end_headers()
        handler.wfile.write(data[:40])
        handler.wfile.flush()
    handler.disconnect()


def dies_before_a_word(handler, _):
    handler.begin_stream()
    handler.chunk(event("") + event("It")[:40])
    handler.disconnect()


def goes_on(handler, request):
    """Continues the partial completion in the last message."""
    said = request["messages"][-1]["content"]
    handler.begin_stream()
    for word in WORDS:
        if said.startswith(word):
            said = said[len(word):]
        else:
            handler.chunk(event(word))
    handler.chunk(b"data: [DONE]\n\n")
    handler.chunk(b"")


def endless(handler, _):
    handler.begin_stream()
    data = event("x" * 60000)
    while not handler.server.stub.ending.is_set():
        handler.chunk(data)
        handler.server.stub.sent += len(data)


class Server(ThreadingHTTPServer):
    allow_reuse_address = daemon_threads = True
    request_queue_size = 128

    def handle_error(self, request, client_address):
        """Ignores errors: the tests disconnect clients on purpose."""


class Stub:
    """A stub provider. `answer` is the function that handles its inference requests."""

    def __init__(self, answer=fine, models=("m",), pages=None):
        self.answer, self.models, self.pages = answer, list(models), pages or {}
        self.connections, self.seen, self.lock, self.ending = [], [], threading.Lock(), threading.Event()
        self.running = self.most = self.disconnects = self.sent = 0
        self.silent_probe = False
        self.port = 0
        self.start()

    def start(self):
        self.server = Server(("127.0.0.1", self.port), Handler)
        self.server.stub = self
        self.port = self.server.server_port
        threading.Thread(target=self.server.serve_forever, args=(0.02,), daemon=True).start()

    def stop(self):
        self.ending.set()
        self.server.shutdown()
        self.server.server_close()
        for connection in self.connections:
            try:
                connection.shutdown(socket.SHUT_RDWR)
            except OSError:
                pass


def free_port():
    with socket.socket() as probe:
        probe.bind(("127.0.0.1", 0))
        return probe.getsockname()[1]


NODE = """[node]
key_file = "node.key"
role = "Leaf"
region = 0
"""


class Gateway:
    """`enr gateway` in front of stubs. A provider is (name, stub, more lines of TOML)."""

    def __init__(self, directory, providers, settings="", files=None, port=None, command="gateway",
                 node=NODE):
        os.makedirs(directory, exist_ok=True)
        self.directory, self.port = directory, port or free_port()
        text = f"""{node}
[gateway]
address = "127.0.0.1:{self.port}"
check_interval = "500ms"
discover_ports = []
{settings}
"""
        for name, stub, *more in providers:
            text += f'\n[[gateway.providers]]\nname = "{name}"\n'
            text += f'url = "http://127.0.0.1:{stub.port}/v1"\n' + "\n".join(more) + "\n"
        for name, content in {"enr.toml": text, **(files or {})}.items():
            with open(os.path.join(directory, name), "w", encoding="utf-8") as file:
                file.write(content)
            os.chmod(file.name, 0o600)
        self.log = open(os.path.join(directory, "log"), "w+", encoding="utf-8")
        self.process = subprocess.Popen(
            ["enr", command, "--config", os.path.join(directory, "enr.toml")], stderr=self.log)
        self.wait()

    def wait(self):
        for _ in range(200):
            try:
                socket.create_connection(("127.0.0.1", self.port), 1).close()
                return
            except OSError:
                time.sleep(0.05)
        raise SystemExit("the gateway does not start: " + self.said())

    def said(self):
        with open(self.log.name, encoding="utf-8") as file:
            return file.read()

    def stop(self):
        self.process.send_signal(signal.SIGTERM)
        code = self.process.wait(40)
        self.log.close()
        return code
