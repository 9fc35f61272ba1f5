"""Tests the gateway with llama.cpp and a model with random weights. See llama.sh."""
import os

import openai

from gateway.client import Gateway, provider
from lab import check, expect, main, until
from lab.models import Stub, dies_at_once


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


@check
def llama_cpp_answers_through_the_gateway(lab):
    port = lab.port()
    lab.spawn("llama-server", "-m", os.environ["scratch"] + "/tiny.gguf", "--host", "127.0.0.1",
              "--port", str(port), "--threads", "1", "--alias", "tiny")
    llama = provider("llama", f"http://127.0.0.1:{port}/v1", 'kind = "LlamaCpp"\npriority = 1')
    gateway = Gateway(lab, Stub(dies_at_once, models=["tiny"]),
                      settings='check_interval = "500ms"' + llama)
    expect(until(lambda: "llama is healthy" in gateway.log()), "llama-server does not start")
    direct, through = answers(port), answers(gateway.api_port)
    expect(direct == through and direct[0] == direct[1] and len(direct[0]) > 5 and direct[4],
           f"{direct} {through}")


main()
