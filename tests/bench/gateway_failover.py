"""See gateway_failover.sh. The pause lasts from the fault to the end of the continued response."""
import http.client
import json
import statistics
import threading
import time

from gateway.dialects import CALLS, TEXT, Messages, Plan, decode, encode
from lab import expect, scenario, until
from lab.models import Stub
from sizes import pick

ROUNDS = pick(5, 1)


def answer(call):
    """Stalls inside its first tool call, unless it continues an answer."""
    events = [encode(call.path, event) for event in Messages.write(Plan(call.body, False, True))]
    if len(call.body["messages"]) == 1:
        call.stream(events[:9], end=False)
        threading.Event().wait()
    call.stream(events)


def measure(fault):
    connection = http.client.HTTPConnection("127.0.0.1", 7948, timeout=100)
    connection.request("POST", Messages.path, json.dumps({"model": "m", "stream": True, **Messages.request}))
    response = connection.getresponse()
    node = nodes[response.getheader("X-Enr-Machines")]
    start = time.monotonic()
    fault(node)
    expect(Messages.read(decode(response.read())) == (TEXT, CALLS), "the answer differs")
    return node, time.monotonic() - start


with scenario(on_machines=True) as lab:
    client = lab.found()
    nodes = {name: lab.member(client, "[gateway]\nmeasure_speed = false\n", options=["--name", name]) for name in "ab"}
    for node in nodes.values():
        lab.cleanups.append(node.machine.call(lambda: Stub(answer, port=8080, listing=lambda call: call.whole(
            200, {"data": [{"id": "m", "owned_by": "llamacpp"}]}))).close)
    for name, aim, fault in ("killed", 2, lambda node: node.kill()), ("unplugged", 5, lambda node: node.machine.isolate()):
        pauses = []
        for _ in range(ROUNDS):
            expect(until(lambda: len(client.status()["gateway"]["models"][0]["providers"]) == 2), "a machine is missing")
            node, pause = client.machine.call(measure, fault)
            pauses.append(pause)
            node.machine.reconnect()
            if not node.runs():
                node.start()
        print(f"  {name}: median {statistics.median(pauses):.1f} s, longest {max(pauses):.1f} s (aim: {aim} s)")
