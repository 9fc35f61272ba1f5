"""Tests the gateway with the official OpenAI client for Python. Prints "ok NAME" and "not ok NAME"."""
import os
import sys
import threading
import time
import traceback

import openai
import stub
from stub import Gateway, Stub

ASK = {"model": "m", "messages": [{"role": "user", "content": "Is it broken?"}]}
tests = []


def against(*answers):
    """Registers a test that runs with one stub provider for each given handler."""
    def decorate(test):
        def run():
            stubs = [Stub(answer) for answer in answers]
            gateway = Gateway(os.path.join(sys.argv[1], test.__name__),
                              [(f"s{i}", one, f"priority = {i}") for i, one in enumerate(stubs)],
                              'idle_timeout = "2s"')
            client = openai.OpenAI(base_url=f"http://127.0.0.1:{gateway.port}/v1", api_key="x",
                                   max_retries=0, timeout=20)
            try:
                test(client, *stubs)
                client.close()
                assert gateway.stop() == 0
            finally:
                gateway.process.kill()
                for one in stubs:
                    one.stop()
        run.__name__ = test.__name__
        tests.append(run)
        return run
    return decorate


def streamed(client):
    return [chunk.choices[0].delta.content
            for chunk in client.chat.completions.create(**ASK, stream=True)]


@against(stub.fine)
def chat(client, _):
    answer = client.chat.completions.create(**ASK)
    assert answer.choices[0].message.content == "It is not broken."
    assert answer.usage.total_tokens == 8


@against(stub.fine)
def streaming(client, _):
    assert streamed(client) == stub.WORDS


@against(stub.in_pieces)
def streaming_in_pieces(client, _):
    assert streamed(client) == ["Grüße", " 🙂", "!"]


@against(stub.fine)
def tools(client, _):
    tool = {"type": "function", "function": {"name": "forecast", "parameters": {"type": "object"}}}
    call = client.chat.completions.create(**ASK, tools=[tool]).choices[0].message.tool_calls[0]
    assert (call.function.name, call.function.arguments) == ("forecast", '{"city": "Bern"}')


@against(stub.fine)
def completions_embeddings_and_models(client, _):
    assert client.completions.create(model="m", prompt="x").choices[0].text == "It is not broken."
    assert client.embeddings.create(model="m", input="x", encoding_format="float") \
        .data[0].embedding == [0.5, -1.0]
    assert [model.id for model in client.models.list()] == ["m"]


@against(stub.fine)
def errors(client, _):
    try:
        client.chat.completions.create(model="unknown", messages=[])
        assert False
    except openai.NotFoundError as error:
        assert "No provider has the model unknown." in str(error)


@against(stub.wrong, stub.silent, stub.dies_at_once, stub.slow(0.5))
def the_fourth_one_answers(client, *stubs):
    """Only a stream can be silent for too long while its provider is healthy."""
    chunks = client.chat.completions.create(**ASK, stream=True)
    assert "".join(one.delta.content or "" for chunk in chunks for one in chunk.choices) == "It is not broken."
    assert all(one.seen for one in stubs)


@against(stub.dies_in_the_middle, stub.fine)
def a_stream_that_breaks_is_an_error(client, *_):
    words = []
    try:
        for chunk in client.chat.completions.create(**ASK, stream=True):
            words.append(chunk.choices[0].delta.content)
        assert False
    except openai.APIError as error:
        assert "failed mid-response" in str(error)
    assert words == stub.WORDS[:2]


@against(stub.endless)
def cancellation(client, provider):
    stream = client.chat.completions.create(**ASK, stream=True)
    next(iter(stream))
    stream.close()
    for _ in range(200):
        if provider.disconnects:
            break
        time.sleep(0.05)
    assert provider.disconnects == 1


@against(stub.slow(0.05))
def many_at_once(client, _):
    answers = []

    def ask():
        answers.append(client.chat.completions.create(**ASK).choices[0].message.content)
    threads = [threading.Thread(target=ask) for _ in range(20)]
    for thread in threads:
        thread.start()
    for thread in threads:
        thread.join()
    assert answers == ["It is not broken."] * 20


for test in tests:
    name = "openai: " + test.__name__.replace("_", " ")
    try:
        test()
        print("ok", name, flush=True)
    except Exception:  # pylint: disable=broad-except
        traceback.print_exc(file=sys.stdout)
        print("not ok", name, flush=True)
