# RUN
# CHECKS: 9
# SIMULATED
# LONG
# NEEDS: enr:gateway
"""A model server dies at every event of a stream, in each API."""
import contextlib
import itertools
import json
import time
import types

from gateway.client import Gateway
from gateway.dialects import (CALLS, TEXT, Chat, LlamaMessages, Messages, OllamaChat, OllamaGenerate, Plan, Responses, decode, encode)
from gateway.fake_ollama import ollama
from gateway.household import ask, await_providers, engine, machine, send
from lab import Failure, check, expect, main
from lab.models import Stub, slow

DIALECTS = Chat, Messages, LlamaMessages, Responses, OllamaChat, OllamaGenerate
TOOLS = {"tools": [{"type": "function", "name": "ls"}], "tool_choice": "auto"}


class Model:
    """Each element of `deaths` ends one response after that many events."""
    dialect, reasons, calls, deaths, pause, words = Chat, False, False, (), None, None

    def __call__(self, call):
        plan = Plan(call.body, self.reasons, self.calls)
        plan.words = self.words or plan.words
        events = (self.dialect if call.path == self.dialect.path else Chat).write(plan)
        count, self.deaths = (self.deaths[0], self.deaths[1:]) if self.deaths else (None, ())
        call.stream([encode(call.path, event) for event in events[:count]], 0.001, end=count is None)
        if count is not None:
            (self.pause or call.die)()


def servers(lab, model, kind="LlamaCpp"):
    """They take turns in dying first, so that no circuit breaker opens."""
    return Gateway(lab, *(Stub(model, f'kind = "{kind}"\nmodels = ["m"]') for _ in range(3)), settings='strategy = "RoundRobin"')


def stream(gateway, dialect, **fields):
    with contextlib.closing(gateway.send({"model": "m", "stream": True, **dialect.request, **fields}, dialect.path)) as connection:
        return decode(connection.getresponse().read())


def expect_whole(model, events, case):
    try:
        expect(model.dialect.read(events) == (TEXT, CALLS * model.calls), "the answer differs")
    except (Failure, LookupError, ValueError) as error:
        raise Failure(f"{model.dialect.__name__}, {case}: {error!r}: {events}") from None


def die_everywhere(lab, deaths_at, **fields):
    model = Model()
    gateways = {False: servers(lab, model), True: servers(lab, model, "Ollama")}
    for model.dialect, model.reasons, model.calls in itertools.product(DIALECTS, (False, True), (False, True)):
        if model.dialect is OllamaGenerate and model.calls:
            continue
        for count in range(len(model.dialect.write(Plan({}, model.reasons, model.calls)))):
            model.deaths = deaths_at(count)
            events = stream(gateways[model.dialect.path.startswith("/api/")], model.dialect, **fields, **TOOLS if model.calls else {})
            expect(len(model.deaths) < len(deaths_at(count)), "no server has died")
            expect_whole(model, events, f"reasoning {model.reasons}, calls {model.calls}, deaths after {deaths_at(count)}")


@check
def a_server_dies_at_every_event(lab):
    die_everywhere(lab, lambda count: (count,))


@check
def the_second_server_dies_too(lab):
    die_everywhere(lab, lambda count: (count, 1 + count % 5))


def die_in_translation(lab, own, start):
    """The servers have only the API `own`."""
    model = Model()
    model.dialect = own
    node = machine(lab, "n1", *(start(model) for _ in range(3)), settings='strategy = "RoundRobin"')
    await_providers(node, 3)
    for dialect, model.reasons, model.calls in itertools.product((Chat, Messages, Responses, OllamaChat), (False, True), (False, True)):
        for count in range(len(own.write(Plan({}, model.reasons, model.calls))) + 1):
            model.deaths = (count,)
            events = decode(send(node, {"model": "m", "stream": True, **dialect.request}, dialect.path).read())
            expect(not model.deaths, "no server has died")
            expect_whole(types.SimpleNamespace(dialect=dialect, calls=model.calls), events, f"reasoning {model.reasons}, death after {count}")


@check
def a_server_with_only_chat_completions_dies_at_every_event(lab):
    die_in_translation(lab, Chat, lambda model: engine(
        lab, lambda call: model(call) if call.path == Chat.path else call.whole(404, {})))


@check
def an_ollama_that_gets_its_own_api_dies_at_every_event(lab):
    die_in_translation(lab, OllamaChat, lambda model: ollama(lab, model))


@check
def structured_output_is_replayed(lab):
    die_everywhere(lab, lambda count: (count,), grammar="root ::= w")


@check
def a_replay_that_differs_ends_with_the_error_of_its_api(lab):
    model = Model()
    gateway = servers(lab, lambda call: (model(call), setattr(model, "words", ["other"])))
    for model.dialect, is_error in ((Chat, lambda event: event["error"]["code"] == 502),
                                    (Messages, lambda event: (event["type"], event["error"]["type"]) == ("error", "overloaded_error")),
                                    (Responses, lambda event: (event["type"], event["response"]["error"]["code"]) == ("response.failed", "server_error"))):
        model.deaths, model.words = (4,), None
        events = stream(gateway, model.dialect, grammar="root ::= w")
        expect(is_error(events[-1]) and "other" not in json.dumps(events), str(events))


@check
def a_held_call_keeps_the_connection_alive(lab):
    model = Model()
    model.calls, model.pause = True, lambda: time.sleep(25)
    for model.dialect, kind, count, filler in (Chat, "LlamaCpp", 7, b"the model\n\n"), (OllamaChat, "Ollama", 5, b"\n  "):
        model.deaths = (count,)
        response = servers(lab, model, kind).send({"model": "m", "stream": True, **Chat.request}, model.dialect.path).getresponse()
        seen = b""
        while not seen.endswith(filler):
            seen += expect(response.read1(), "the stream is silent")
        expect(b'"ls"' not in seen, "a part of a call has reached the client")


@check
def a_lost_machine_costs_an_agent_seconds(lab):
    model = Model()
    model.dialect, model.calls, model.pause = Messages, True, lambda: time.sleep(100)
    client = machine(lab, "client")
    nodes = {name: machine(lab, name, engine(lab, model)) for name in "abc"}
    for count, fields, is_good in (8, TOOLS, True), (4, {"n": 2}, False):
        await_providers(client, len(nodes))
        model.deaths = (count,)
        response = send(client, {"model": "m", "stream": True, **Messages.request, **fields}, Messages.path)
        time.sleep(1)
        nodes.pop(response.getheader("X-Enr-Machines")).kill()
        start, events = time.monotonic(), decode(response.read())
        expect(time.monotonic() - start < 5, "the stream has frozen")
        expect(Messages.read(events) == (TEXT, CALLS) if is_good else events[-1]["type"] == "error", str(events))


@check
def a_second_server_never_makes_a_request_slower(lab):
    node = machine(lab, "n1", engine(lab, slow(50)), engine(lab, slow(50)), settings='idle_timeout = "40s"')
    await_providers(node, 2)
    start = time.monotonic()
    expect(ask(node, stream=True).good and time.monotonic() - start < 51, "the first attempt was dropped")


main()
