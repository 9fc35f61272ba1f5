"""Prints a model's answer as it arrives, and fails unless it is complete: ask.py PORT MODEL"""
import http.client
import json
import sys

PROMPT = "Tell a long story about a lighthouse."


def tokens(port, model, timeout_s=300):
    body = {"model": model, "stream": True, "temperature": 0, "max_tokens": 120,
            "cache_prompt": False, "messages": [{"role": "user", "content": PROMPT}]}
    connection = http.client.HTTPConnection("127.0.0.1", port, timeout=timeout_s)
    connection.request("POST", "/v1/chat/completions", json.dumps(body))
    response, is_finished = connection.getresponse(), False
    assert response.status == 200, response.read()
    for line in response:
        if line.strip() == b"data: [DONE]":
            assert is_finished, "the stream has no finish_reason"
            return connection.close()
        if line.startswith(b"data: "):
            event = json.loads(line[6:])
            assert "error" not in event, event
            for choice in event["choices"]:
                is_finished |= bool(choice["finish_reason"])
                yield choice["delta"].get("content") or ""
    raise AssertionError("the stream is cut off")


if __name__ == "__main__":
    for token in tokens(int(sys.argv[1]), sys.argv[2]):
        print(token, end="", flush=True)
