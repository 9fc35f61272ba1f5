"""The official OpenAI clients. See openai.sh, which installs them."""
import os
import subprocess

import openai

from gateway.client import Gateway, together
from lab import TIMEOUT_S, check, main, until
from lab.models import (DONE, TEXT, TOKENS, WORDS, Stub, dies_after, dies_at_once, endless, fine,
                        silent, slow, wrong)

ASK = {"model": "m", "messages": [{"role": "user", "content": "Is it broken?"}]}


def against(*answers):
    """Registers a check that receives a client, and one stub for each answer."""
    def decorate(function):
        def run(lab):
            stubs = [Stub(answer, f"priority = {i}") for i, answer in enumerate(answers)]
            gateway = Gateway(lab, *stubs, settings='check_interval = "500ms"\nidle_timeout = "2s"')
            with openai.OpenAI(base_url=gateway.url, api_key="x", max_retries=0,
                               timeout=TIMEOUT_S) as client:
                function(client, *stubs)
        run.__name__ = function.__name__
        return check(run)
    return decorate


def versatile(call):
    """Also calls tools, and serves the other endpoints in full."""
    if call.path.endswith("/embeddings"):
        vector = {"object": "embedding", "index": 0, "embedding": [0.5, -1.0]}
        call.whole(200, {"object": "list", "model": "m", "data": [vector], "usage": call.usage(0)})
    elif "tools" in call.body:
        name = call.body["tools"][0]["function"]["name"]
        function, result = {"name": name, "arguments": '{"city": "Bern"}'}, call.result()
        result["choices"][0]["message"].update(
            content=None, tool_calls=[{"id": "t1", "type": "function", "function": function}])
        call.whole(200, result)
    elif "prompt" in call.body:
        choice = {"text": TEXT, "index": 0, "finish_reason": "stop", "logprobs": None}
        call.whole(200, {**call.result(), "object": "text_completion", "choices": [choice]})
    else:
        fine(call)


def in_pieces(call):
    """Splits the stream in the middle of events and of UTF-8 characters."""
    data = b"".join(call.event({"content": word}) for word in ["Grüße", " 🙂", "!"]) + DONE
    call.stream([data[i:i + 7] for i in range(0, len(data), 7)], 0.002)


def streamed(client):
    return [chunk.choices[0].delta.content
            for chunk in client.chat.completions.create(**ASK, stream=True)]


@against(fine)
def chat(client, _):
    answer = client.chat.completions.create(**ASK)
    assert answer.choices[0].message.content == TEXT
    assert answer.usage.total_tokens == TOKENS


@against(fine)
def streaming(client, _):
    assert streamed(client) == ["", *WORDS, None]  # the role is first, and the finish_reason last


@against(in_pieces)
def streaming_in_pieces(client, _):
    assert streamed(client) == ["Grüße", " 🙂", "!"]


@against(versatile)
def tools(client, _):
    tool = {"type": "function", "function": {"name": "forecast", "parameters": {"type": "object"}}}
    call = client.chat.completions.create(**ASK, tools=[tool]).choices[0].message.tool_calls[0]
    assert (call.function.name, call.function.arguments) == ("forecast", '{"city": "Bern"}')


@against(versatile)
def completions_embeddings_and_models(client, _):
    assert client.completions.create(model="m", prompt="x").choices[0].text == TEXT
    assert client.embeddings.create(model="m", input="x", encoding_format="float") \
        .data[0].embedding == [0.5, -1.0]
    assert [model.id for model in client.models.list()] == ["m"]


@against(fine)
def errors(client, _):
    try:
        client.chat.completions.create(model="unknown", messages=[])
        assert False
    except openai.NotFoundError as error:
        assert "No provider has the model unknown." in str(error)


@against(wrong, silent, dies_at_once, slow(0.5))
def the_fourth_one_answers(client, *stubs):
    """Only a stream can be silent for too long while its provider is healthy."""
    chunks = client.chat.completions.create(**ASK, stream=True)
    assert "".join(one.delta.content or "" for chunk in chunks for one in chunk.choices) == TEXT
    assert all(one.calls for one in stubs)


@against(dies_after(2), fine)
def a_stream_that_breaks_is_an_error(client, *_):
    words = []
    try:
        for chunk in client.chat.completions.create(**ASK, stream=True):
            words.append(chunk.choices[0].delta.content)
        assert False
    except openai.APIError as error:
        assert "failed mid-response" in str(error)
    assert words == ["", *WORDS[:2]]


@against(endless)
def cancellation(client, provider):
    stream = client.chat.completions.create(**ASK, stream=True)
    next(iter(stream))
    stream.close()
    assert until(lambda: provider.disconnects == 1)


@against(slow(0.05))
def many_at_once(client, _):
    answers = together(20, lambda _: client.chat.completions.create(**ASK))
    assert [answer.choices[0].message.content for answer in answers] == [TEXT] * 20


@against(versatile)
def javascript(client, _):
    """client.mjs prints its own checks."""
    subprocess.run(["node", os.environ["CLIENT_MJS"], str(client.base_url), TEXT], check=True)


main(at_once=1)
