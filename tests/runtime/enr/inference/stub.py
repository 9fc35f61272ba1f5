#!/usr/bin/env python3
"""Acts as llama-server or rpc-server, depending on the name under which it is run.

Each token passes through all layers, and each layer hashes it with that layer's weights. The head
sends a worker its weights, and keeps no copy. So the text is the same for every correct split, and
cannot be computed without the workers. As in llama.cpp, a worker serves one connection at a time,
and the head aborts when it loses one.

While the file `pause` exists beside the program, an answer stops after its fifth token.
`stub.py FILE` writes a model.
"""
import argparse
import hashlib
import json
import os
import socket
import struct
import sys
import time

LAYERS = 6
LAYER_BYTES = 300_000  # two layers exceed the window of a byte stream
TOKENS = 20


def write_model(path):
    """With its context of 4,096 tokens, each layer has a cache of 16 MB."""
    def string(text):
        return struct.pack("<Q", len(text)) + text.encode()
    numbers = {"block_count": LAYERS, "context_length": 4096, "embedding_length": 1024,
               "attention.head_count": 8}
    tensors = ["token_embd.weight"] + [f"blk.{i}.ffn_up.weight" for i in range(LAYERS)]
    head = b"GGUF" + struct.pack("<IQQ", 3, len(tensors), len(numbers))
    head += b"".join(string("llama." + key) + struct.pack("<II", 4, n) for key, n in numbers.items())
    head += b"".join(string(name) + struct.pack("<IQIQ", 1, 256, 0, 1024 * i)
                     for i, name in enumerate(tensors))
    with open(path, "wb") as file:
        file.write(head + bytes(-len(head) % 32) + os.urandom(1024 * len(tensors)))


def digests(weights):
    return [hashlib.sha256(weights[at:at + LAYER_BYTES]).digest()
            for at in range(0, len(weights), LAYER_BYTES)]


def compute(layers, state):
    for layer in layers:
        state = hashlib.sha256(layer + state).digest()
    return state


def work(options):
    with socket.create_server((options.host, options.port)) as server:
        while True:
            with server.accept()[0] as connection, connection.makefile("rb") as input:
                layers = digests(input.read(int.from_bytes(input.read(4), "little")))
                while layers and len(state := input.read(32)) == 32:
                    connection.sendall(compute(layers, state))


class Model:
    def __init__(self, options):
        with open(options.model, "rb") as file:
            weights = hashlib.shake_128(file.read()).digest(LAYERS * LAYER_BYTES)
        shares = [int(n) for n in options.tensor_split.split(",")] if options.rpc else []
        assert sum(shares) == options.gpu_layers
        if shares:
            shares[-1] -= 1  # the output layer
        at = (LAYERS - sum(shares)) * LAYER_BYTES
        self.own, self.workers = digests(weights[:at]), []
        for address, share in zip(options.rpc.split(","), shares):
            host, port = address.split(":")
            worker, size = socket.create_connection((host, int(port))), share * LAYER_BYTES
            worker.sendall(size.to_bytes(4, "little") + weights[at:at + size])
            self.workers.append(worker)
            at += size

    def token(self, text):
        state = compute(self.own, hashlib.sha256(text.encode()).digest())
        for worker in self.workers:
            try:
                worker.sendall(state)
                state = worker.recv(32, socket.MSG_WAITALL)
            except OSError:
                state = b""
            if len(state) < 32:
                print("Remote RPC server crashed or returned malformed response", flush=True)
                os._exit(134)
        return state[:2].hex() + " "


def serve(options):
    import http.server
    model = Model(options)
    pause = os.path.join(os.path.dirname(sys.argv[0]), "pause")

    class Handler(http.server.BaseHTTPRequestHandler):
        def begin(self, type):
            self.send_response(200)
            self.send_header("Content-Type", type)
            self.end_headers()

        def send_json(self, value):
            self.begin("application/json")
            self.wfile.write(json.dumps(value).encode())

        def send_chunk(self, delta, finish_reason=None):
            choice = {"index": 0, "delta": delta, "finish_reason": finish_reason}
            self.wfile.write(f"data: {json.dumps({'choices': [choice]})}\n\n".encode())

        def do_GET(self):
            self.send_json({"data": [{"id": options.alias, "owned_by": "llamacpp"}],
                            "default_generation_settings": {"n_ctx": options.ctx_size}})

        def do_POST(self):
            body = json.loads(self.rfile.read(int(self.headers["Content-Length"])))
            if options.embeddings:
                return self.send_json({"data": [{"index": 0, "embedding": [1.0]}]})
            messages = body["messages"]
            answer = messages.pop()["content"] if messages[-1]["role"] == "assistant" else ""
            prompt = "\n".join(message["content"] for message in messages)
            self.begin("text/event-stream")
            for count in range(len(answer.split()), TOKENS):
                while count == 5 and os.path.exists(pause):
                    time.sleep(0.1)
                answer += (token := model.token(prompt + answer))
                self.send_chunk({"content": token})
            self.send_chunk({}, "stop")
            self.wfile.write(b"data: [DONE]\n\n")

    class Server(http.server.ThreadingHTTPServer):
        def server_bind(self):  # without the reverse lookup of the address
            self.socket.bind(self.server_address)

    Server((options.host, options.port), Handler).serve_forever()


def main():
    roles = {"llama-server": serve, "rpc-server": work}
    role = roles.get(os.path.basename(sys.argv[0]))
    if not role:
        return write_model(sys.argv[1])
    parser = argparse.ArgumentParser(allow_abbrev=False)
    for name in ("--host", "--model", "--alias", "--rpc", "--tensor-split"):
        parser.add_argument(name, default="")
    for name in ("--port", "--ctx-size", "--gpu-layers"):
        parser.add_argument(name, type=int, default=0)
    parser.add_argument("--embeddings", action="store_true")
    role(parser.parse_known_args()[0])


main()
