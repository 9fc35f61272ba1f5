"""Tests the gateway with llama.cpp and a model with random weights: llama.py DIRECTORY MODEL."""
import os
import subprocess
import sys
import time

import openai
from stub import Gateway, Stub, dies_at_once, free_port

directory, model = sys.argv[1:]


class Server:
    """Runs llama.cpp's llama-server."""

    def __init__(self):
        self.port = free_port()
        with open(os.path.join(directory, "server"), "w", encoding="utf-8") as log:
            self.process = subprocess.Popen(
                ["llama-server", "-m", model, "--host", "127.0.0.1", "--port", str(self.port),
                 "--threads", "1", "--alias", "tiny"], stdout=log, stderr=log)


def answers(port):
    """Returns the model's completion with and without streaming. Sampling and the prompt cache
    are disabled, so that the result is deterministic."""
    ask = {"model": "tiny", "temperature": 0, "max_tokens": 24,
           "extra_body": {"cache_prompt": False},
           "messages": [{"role": "user", "content": "hello"}]}
    with openai.OpenAI(base_url=f"http://127.0.0.1:{port}/v1", api_key="x", timeout=60) as client:
        whole = client.chat.completions.create(**ask)
        stream = client.chat.completions.create(**ask, stream=True)
        pieces = [chunk.choices[0].delta.content or "" for chunk in stream if chunk.choices]
        plain = client.completions.create(model="tiny", prompt="hello", temperature=0, max_tokens=8)
    return (whole.choices[0].message.content, "".join(pieces), plain.choices[0].text,
            whole.usage.total_tokens, len(pieces) > 5)


os.makedirs(directory, exist_ok=True)
server, dead = Server(), Stub(dies_at_once, models=["tiny"])
gateway = Gateway(os.path.join(directory, "gateway"), [
    ("dead", dead), ("llama", server, 'kind = "LlamaCpp"', "priority = 1")])
try:
    for _ in range(600):
        if "llama is healthy" in gateway.said():
            break
        time.sleep(0.1)
    direct, through = answers(server.port), answers(gateway.port)
    good = direct == through and direct[0] == direct[1] and len(direct[0]) > 5 and direct[4]
    print("ok" if good else f"not ok {direct} {through}", "llama.cpp answers through the gateway")
finally:
    gateway.stop()
    server.process.kill()
    dead.stop()
