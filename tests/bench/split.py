"""See split.sh. The baseline has the command lines that the fleet has chosen."""
import os
import pathlib
import re
import signal
import statistics
import time

from inference import ask
from inference.machines import await_fleet, await_placements, declare, machine
from lab import scenario, until
from sizes import pick

LLAMA = os.environ["ENR_TEST_LLAMA"]
ROUNDS = pick(5, 1)


def install(lab):
    lab.model = pathlib.Path(LLAMA, "smol.gguf")
    for name, command in [("llama-server", f"LD_PRELOAD={LLAMA}/early.so exec {LLAMA}/conda/bin/llama-server"),
                          ("rpc-server", f"exec {LLAMA}/rpc-server")]:
        path = pathlib.Path(lab.directory, name)
        path.write_text(f"#!/bin/sh\nexport LD_LIBRARY_PATH={LLAMA}/conda/lib "
                        f'GGML_BACKEND_PATH={LLAMA}/libggml-rpc.so\n{command} "$@"\n')
        path.chmod(0o755)


def pid_of(node, role):
    return int(re.findall(rf"inference\.{role}_started: .*?\(pid (\d+)\)", node.log())[-1])


def spawn_copy(lab, program, pid, **changes):
    words = pathlib.Path(f"/proc/{pid}/cmdline").read_text().split("\0")[1:-1]
    for option, value in changes.items():
        words[words.index("--" + option) + 1] = value
    lab.spawn(pathlib.Path(lab.directory, program), *words)


def arrivals(port, fault=None):
    times = []
    for _ in filter(None, ask.tokens(port, "m")):
        times.append(time.monotonic())
        if fault and len(times) == 10:
            fault()
    return times


def speed(port):
    times = arrivals(port)
    return (len(times) - 1) / (times[-1] - times[0])


def answers(port):
    try:
        return arrivals(port)
    except (OSError, AssertionError):
        return False


with scenario() as lab:
    install(lab)
    for _ in range(2):
        machine(lab, 200, f'cache_directory = "{lab.directory}/cache"', budget="cpu_millicores = 1000")
    await_fleet(lab)
    declare(lab, context=256)
    [[head, worker]], rpc, direct = await_placements(lab), lab.port(), lab.port()
    spawn_copy(lab, "rpc-server", pid_of(worker, "worker"), port=rpc)
    time.sleep(1)
    spawn_copy(lab, "llama-server", pid_of(head, "head"), port=direct, rpc=f"127.0.0.1:{rpc}", model=lab.model)
    until(lambda: answers(direct))
    pairs = [(speed(head.gateway), speed(direct)) for _ in range(ROUNDS)]
    ours, theirs = (statistics.median(column) for column in zip(*pairs))
    print(f"  {ours:.1f} tokens/s through the tunnels, {theirs:.1f} with direct RPC: {ours / theirs:.2f}x")

    pauses = []
    for _ in range(ROUNDS):
        times = arrivals(head.gateway, lambda: os.kill(pid_of(worker, "worker"), signal.SIGKILL))
        pauses.append(max(b - a for a, b in zip(times, times[1:])))
        await_placements(lab)
    print(f"  pause after a worker is killed: median {statistics.median(pauses):.1f} s, most {max(pauses):.1f} s")
