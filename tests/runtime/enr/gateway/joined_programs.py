"""The stub model servers and the client of joined.py."""
import http.client
import json
import pathlib
import sys
import threading
import time

from gateway.client import chat
from lab.models import Stub, fine

MAX_TOKENS = 60


def serve(port, owner, model):
    """Stalls after eight words, unless it continues another server's answer."""
    def answer(call):
        if call.body.get("stream") and len(call.body["messages"]) == 1:
            call.stream(call.events()[:9], end=False)
            threading.Event().wait()
        fine(call)
    Stub(answer, port=int(port),
         listing=lambda call: call.whole(200, {"data": [{"id": model, "owned_by": owner}]}))
    threading.Event().wait()


def stream(request):
    """Returns the headers and the chunks. Uses OpenAI's client if that is installed."""
    try:
        import openai
    except ImportError:
        connection = http.client.HTTPConnection("127.0.0.1", 7948, timeout=100)
        connection.request("POST", "/v1/chat/completions", json.dumps(request))
        response = connection.getresponse()
        events = (line for line in response if line.startswith(b"data: {"))
        return response.headers, (json.loads(event[6:]) for event in events)
    client = openai.OpenAI(base_url="http://127.0.0.1:7948/v1", api_key="none", max_retries=0,
                           timeout=100, http_client=openai.DefaultHttpxClient(trust_env=False))
    chunks = client.chat.completions.create(**request)
    return chunks.response.headers, (chunk.to_dict() for chunk in chunks)


def ask(path):
    """Writes the name of the provider to `path` once its stream has begun."""
    headers, arriving = stream(chat("Write a long story about a lighthouse.", "smol", stream=True,
                                    temperature=0, max_tokens=MAX_TOKENS,
                                    stream_options={"include_usage": True}))
    pathlib.Path(path).write_text(headers["X-Enr-Provider"])
    times, chunks = zip(*((time.monotonic(), chunk) for chunk in arriving))
    choices = [choice for chunk in chunks for choice in chunk["choices"]]
    words = [choice["delta"]["content"] for choice in choices if choice["delta"].get("content")]
    pause = max(b - a for a, b in zip(times, times[1:]))
    print(f"{headers['X-Enr-Provider']}, pause of {pause:.2f} s: {''.join(words)!r}")
    assert len({chunk["id"] for chunk in chunks}) == 1
    assert [choice for choice in choices if choice.get("finish_reason")] == choices[-1:]
    assert 20 <= len(words) <= chunks[-1]["usage"]["completion_tokens"] <= MAX_TOKENS, chunks[-1]


{"serve": serve, "ask": ask}[sys.argv[1]](*sys.argv[2:])
