# RUN
# CHECKS: 7
# LONG
# WAITS: it tests the kernel's isolation of processes
# NEEDS: enr:gateway enr:linux namespaces ss
"""Four machines serve a model that none of them may hold, and survive the loss of one. This script
has stubs for the programs of llama.cpp; split_llama.py has the real ones."""
import json
import os
import pathlib
import socket
import time

from lab import models, run, scenario, until

STUB = pathlib.Path(models.__file__)
ASK = pathlib.Path(__file__).with_name("ask.py")
PROGRAMS = pathlib.Path("/run/programs")  # they run as nobody, who must be able to read them
ANSWER_S = 300


def install(name, text):
    PROGRAMS.mkdir(exist_ok=True)
    (PROGRAMS / name).write_text(text)
    for path in PROGRAMS, PROGRAMS / name:
        path.chmod(0o755)


def answer(machine, port):
    result = machine.run("python3", ASK, port, "smol", seconds=ANSWER_S)
    return result.succeeds() and result.output


def model_of(node):
    return node.json("fleet")["models"][0]


def shards(node):
    """Returns the shards of the model, starting with the head."""
    return model_of(node)["placements"][0]["shards"]


def is_refused(machine, address):
    try:
        machine.call(socket.create_connection, address, 20).close()
    except ConnectionRefusedError:
        return True
    return False


def check_worker(lab, node, stranger):
    [worker] = (pathlib.Path(f"/proc/{pid}") for pid in node.machine.processes()
                if pid != node.process.pid)
    port = int((worker / "cmdline").read_text().split("\0")[-2])
    sockets = node.machine.run("ss", "-Hltn", f"sport = :{port}").stdout.splitlines()
    lab.verify("a worker is unprivileged, and listens only on the loopback interface",
               worker.owner() == "nobody"
               and [line.split()[3] for line in sockets] == [f"127.0.0.1:{port}"])
    lab.verify("a machine that is no member cannot reach a worker",
               not is_refused(stranger, (node.machine.address, node.port))
               and is_refused(stranger, (node.machine.address, port)))


def run_split(node, model, context):
    """Returns whether `enr run` succeeds. It rightly refuses while a busy host makes the round trips long."""
    def attempt():
        result = node.enr("run", model, "--name", "smol", "--context", context, "--detach", seconds=ANSWER_S)
        return not result.fails("raise max_latency_ms") and result
    result = until(attempt)
    return result and result.succeeds()


def exercise(lab, model, context, budget_mb, is_continuation, publish=None, read=()):
    """`model` is a GGUF file that needs three machines with `budget_mb` each.
    is_continuation(before, answer, expected) judges an interrupted answer. publish(machine) returns
    another name of the model for `enr run` on that machine."""
    stranger = lab.machine()
    reference = stranger.spawn(
        PROGRAMS / "llama-server", "--model", model, "--alias", "smol", "--ctx-size", context,
        "--parallel", 1, "--threads", 1, "-ub", 16, "--host", "127.0.0.1", "--port", 8080)
    expected = lab.require("one machine answers", until(lambda: answer(stranger, 8080)))
    reference.stop()

    settings = f"""
[budget]
memory_mb = {budget_mb}
cpu_millicores = 1000

[inference]
server = "{PROGRAMS}/llama-server"
worker = "{PROGRAMS}/rpc-server"
arguments = ["-ub", "16", "--temp", "0"]
read = {json.dumps(list(read))}
"""
    founder = lab.found(settings, options=["--name", "m1"])
    nodes = {"m1": founder} | {name: lab.member(founder, settings, options=["--name", name])
                               for name in ("m2", "m3", "m4")}
    lab.require("the nodes join the fleet",
                until(lambda: len(founder.json("fleet")["nodes"]) == 4 and founder.has_voters(3)))
    lab.verify("enr run splits a model that fits on no machine",
               run_split(founder, publish(founder.machine) if publish else model, context)
               and model_of(founder)["memory_mb"] > budget_mb and len(shards(founder)) == 3
               and all(shard["memory_mb"] <= budget_mb for shard in shards(founder)))

    names = [shard["node"] for shard in shards(founder)]
    victim, [client] = nodes[names[1]], [nodes[name] for name in nodes if name not in names]
    lab.verify("the split model gives the same text as one machine",
               answer(client.machine, 7948) == expected)
    check_worker(lab, victim, stranger)

    (PROGRAMS / "pause").touch()
    asking = client.machine.spawn("python3", ASK, 7948, "smol")
    lab.require("the answer begins", until(lambda: len(asking.result().output.split()) >= 4))
    # The machine is unplugged first, so that not even a TCP reset announces its death.
    victim.machine.isolate()
    victim.machine.kill()
    killed_at, before = time.monotonic(), asking.result().output
    (PROGRAMS / "pause").unlink()
    result = asking.finish(ANSWER_S)
    lab.verify("the answer is completed after a worker's machine has died in the middle of it",
               result.succeeds() and "gateway.attempt_failed" in client.log()
               and is_continuation(before, result.output, expected))
    print(f"# the answer ended {time.monotonic() - killed_at:.0f} s after the death")
    lab.verify("the model has been placed on the remaining machines",
               until(lambda: model_of(client)["ready"])
               and all(shard["node"] != names[1] for shard in shards(client)))

    result = client.enr("run", "smol", "--json", "Say", "hello.")
    lab.verify("enr run chats with a model that is running", result.succeeds()
               and (message := json.loads(result.stdout.splitlines()[-1]))["role"] == "assistant"
               and message["content"])


if __name__ == "__main__":
    with scenario(on_machines=True) as lab:
        for program in "llama-server", "rpc-server":
            install(program, STUB.read_text())
        gguf = os.path.join(os.environ["scratch"], "stub.gguf")
        lab.require("the stub writes a model", run("python3", STUB, gguf).succeeds())
        exercise(lab, gguf, 4096, 70, lambda _, text, expected: text == expected)
