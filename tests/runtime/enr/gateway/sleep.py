# RUN
# CHECKS: 3
# LONG
# WAITS: Wake-on-LAN needs hardware addresses and broadcasts
# NEEDS: enr:gateway namespaces
"""A machine that sleeps is woken for a request, and one on its battery serves only its own user."""
import os
import pathlib
import signal
import socket

from inference import ask
from lab import models, run, scenario, until


def listen():
    listener = socket.socket(type=socket.SOCK_DGRAM)
    listener.bind(("0.0.0.0", 9))
    listener.settimeout(120)
    return listener


def model_at(node):
    return (node.status()["gateway"]["models"] or [{}])[0]


with scenario(on_machines=True) as lab:
    supplies = pathlib.Path(lab.directory, "supplies")
    supplies.mkdir()
    lab.require("the batteries are replaced", run("mount", "--bind", supplies, "/sys/class/power_supply").succeeds())
    client, machine = lab.found("[gateway]\ndiscover_ports = []\n"), lab.machine()
    stub = machine.call(models.Stub)
    host = lab.member(client, f"[gateway]\nwake_on_lan = true\ndiscover_ports = [{stub.port}]\n", machine=machine)
    lab.require("the model is shared", until(lambda: model_at(client).get("providers")))

    os.kill(host.process.pid, signal.SIGSTOP)
    lab.verify("the model stays listed", until(lambda: model_at(client).get("is_on_demand")))
    mac = bytes.fromhex(machine.run("ip", "-brief", "link", "show", "eth0").stdout.split()[2].replace(":", ""))
    with machine.call(listen) as listener:
        answer = client.machine.submit(lambda: "".join(ask.tokens(7948, "m")))
        packet = listener.recv(200)
    os.kill(host.process.pid, signal.SIGCONT)
    lab.verify("a request wakes the machine, and gets its answer",
               packet == b"\xff" * 6 + mac * 16 and answer.result() == models.TEXT)

    (supplies / "BAT0").mkdir()
    (supplies / "BAT0/type").write_text("Battery\n")
    (supplies / "BAT0/status").write_text("Discharging\n")
    lab.verify("on its battery, it serves only its own user", until(lambda: not model_at(client))
               and machine.call(lambda: "".join(ask.tokens(7948, "m"))) == models.TEXT)
