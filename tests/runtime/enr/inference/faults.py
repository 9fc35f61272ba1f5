# RUN
# CHECKS: 4
# LONG
# SIMULATED
# NEEDS: enr:gateway
"""The fleet's models survive frozen and killed processes, and refuse other members."""
import hashlib
import itertools
import json
import os
import pathlib
import pty
import re
import signal
import subprocess

from inference import ask
from inference.machines import (HALF_MB, WHOLE_MB, await_placements, declare, install, machine,
                                model_of)
from lab import ENR, TIMEOUT_S, check, expect, main, request, until
from security.peer import Member


def pid_of(node, role):
    return int(re.findall(rf"inference\.{role}_started: .*?\(pid (\d+)\)", node.log())[-1])


def answer(node):
    return "".join(ask.tokens(node.gateway, "m", 2 * TIMEOUT_S))


def expected_answer(lab, prompt=ask.PROMPT):
    """Computes what the stub's model says, without any of its processes."""
    weights = hashlib.shake_128(lab.model.read_bytes()).digest(6 * 300_000)
    layers = [hashlib.sha256(weights[i * 300_000:][:300_000]).digest() for i in range(6)]
    text = ""
    for _ in range(20):
        state = hashlib.sha256((prompt + text).encode()).digest()
        for layer in layers:
            state = hashlib.sha256(layer + state).digest()
        text += state[:2].hex() + " "
    return text


def interrupted_answer(lab, node, fault):
    lab.pause.touch()
    stream = filter(None, ask.tokens(node.gateway, "m", 2 * TIMEOUT_S))
    start = "".join(itertools.islice(stream, 5))
    fault()
    lab.pause.unlink()
    return start + "".join(stream)


@check
def a_split_model_survives_its_worker_and_refuses_other_members(lab):
    install(lab)
    for _ in range(2):
        machine(lab, HALF_MB, 'stall_timeout = "6s"')
    declare(lab, max_latency_ms=60_000)
    [[head, worker]], expected = await_placements(lab), expected_answer(lab)

    for number, complaint in ((signal.SIGSTOP, "no progress"), (signal.SIGKILL, f"node {worker.name}")):
        pid, seen = pid_of(worker, "worker"), len(head.log())
        text = interrupted_answer(lab, worker, lambda: os.kill(pid, number))
        expect(text == expected, f"after {number.name}, the answer is {text}")
        expect(re.search(f"inference.failed: .*{complaint}", head.log()[seen:]), "the cause is not logged")
        expect(until(lambda: not os.path.exists(f"/proc/{pid}")), "the old worker is still there")
        # The gateway uses a head up to a second before its node has seen it become ready.
        expect(until(lambda: "inference.ready" in head.log()[seen:]), "the chain does not restart")

    intruder = Member.join(lab, [head, worker], inviter=lab.nodes[0])
    pid = pid_of(worker, "worker")
    chain = int(re.findall(r"of chain (\d+)", worker.log())[-1]).to_bytes(8, "little")
    expect(intruder.exchange(worker, "echo", b"hello") == b"hello", "the intruder has no link")
    for service in ("inference.lease", "inference.rpc"):
        expect(intruder.exchange(worker, service, chain) == b"", f"{service} answers another member")
    expect(pid_of(worker, "worker") == pid, "another member has replaced the worker")

    pids = [pid, pid_of(head, "head")]
    for one in pids:
        variables = b"\0" + pathlib.Path(f"/proc/{one}/environ").read_bytes()
        expect(b"\0PATH=" in variables and b"\0ENR=" not in variables,
               "a program has the node's environment")
    head.stop()
    expect(until(lambda: not any(os.path.exists(f"/proc/{one}") for one in pids)),
           "a process outlives its head's node")


@check
def a_standby_is_idle_until_it_takes_over(lab):
    install(lab)
    for _ in range(2):
        machine(lab, WHOLE_MB, gateway='strategy = "RoundRobin"')
    declare(lab, standby=1)
    [[active], [standby]], expected = await_placements(lab), expected_answer(lab)

    def requests(node):
        providers = node.status()["gateway"]["providers"]
        return {one["name"].split("/")[0]: one["requests"] for one in providers if one["healthy"]}

    def spares_the_standby(node):
        """It is repeated, because on a busy machine the active node may be suspected for a moment."""
        before = requests(node)
        if len(before) < 2:
            return False
        expect([answer(node), answer(node)] == [expected] * 2, "the answers are wrong")
        return requests(node)[standby.name] == before[standby.name]
    for node in lab.nodes:
        expect(until(lambda: spares_the_standby(node)), f"{node.name} uses the standby")
    text = interrupted_answer(lab, standby, active.kill)
    expect(text == expected, f"the answer is {text}")


@check
def enr_run_chats_stops_and_explains_a_failure(lab):
    install(lab)
    node = machine(lab, WHOLE_MB, gateway='placement_timeout = "1s"')
    expect(until(lambda: json.loads(node.request("GET", "/v1/fleet")[1])["nodes"]), "no abilities")
    result = node.enr("run", lab.model, "--detach")
    expect("m is ready on n1 (6 layers on the CPU)" in result.stderr, result.output)
    result = node.enr("run", "m", *ask.PROMPT.split())
    expect(result.stdout == expected_answer(lab) + "\n", result.output)

    result = node.enr("run", "m", "Review this", input="a diff")
    expect(result.stdout == expected_answer(lab, "Review this\n\na diff") + "\n", "piped input is dropped")

    keyboard, terminal = pty.openpty()
    os.write(keyboard, b"one\ntwo\n/clear\ntwo\n\x04")
    output = subprocess.run([ENR, "run", "m", "--config", node.config], stdin=terminal, text=True,
                            capture_output=True, timeout=2 * TIMEOUT_S).stdout
    first = expected_answer(lab, "one")
    answers = [first, expected_answer(lab, f"one\n{first}\ntwo"), expected_answer(lab, "two")]
    expect(output.splitlines() == answers, f"the conversation is {output}")

    pathlib.Path(lab.directory, "llama-server").write_text("#!/bin/sh\necho error: no magic; exit 3")
    os.kill(pid_of(node, "head"), signal.SIGKILL)
    expect(until(lambda: "exited (status 3): error: no magic" in model_of(node)["message"]),
           lambda: f"the failure is not explained: {model_of(node)}")
    body = json.dumps({"model": "m", "messages": [{"role": "user", "content": "Hello"}]})
    status, text, _ = request(node.gateway, "POST", "/v1/chat/completions", body)
    expect(status == 503, f"a request for a failing model gets {status} {text}")

    expect(node.enr("run", "--stop", "m").returncode == 0, "enr run --stop fails")
    expect(until(lambda: request(node.gateway, "POST", "/v1/chat/completions", body)[0] == 404),
           "the model is still known")


@check
def a_reserved_machine_runs_only_embeddings(lab):
    install(lab)
    node = machine(lab, WHOLE_MB, budget="reserved_for_embeddings = true")
    declare(lab, embeddings=True)
    await_placements(lab)
    status, text, _ = request(node.gateway, "POST", "/v1/embeddings", '{"model": "m", "input": "a"}')
    expect(status == 200 and json.loads(text)["data"][0]["embedding"] == [1.0], f"{status} {text}")
    declare(lab)
    expect(until(lambda: model_of(node)["reason"] == "NoMachine"), lambda: str(model_of(node)))
    expect(until(lambda: not os.path.exists(f"/proc/{pid_of(node, 'head')}")), "the head still runs")


main()
