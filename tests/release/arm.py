# RUN
# CHECKS: 6
# SLOW
# WAITS: it runs the released programs on a real or emulated system
# NEEDS: qemu-aarch64
"""The programs for a Raspberry Pi 5, which has pages of 16 KiB, under qemu-user."""
import filecmp
import sys

sys.path.insert(0, ".")
from gateway.client import provider
from gateway.household import ask, await_status, machine
from lab import nodes, run, scenario, until
from lab.models import Stub
from release.common import LONG_S, SOURCE, require_release, unpack


def emulated(program):
    script = lab.path(program)
    script.write_text(f'#!/bin/sh\nexec qemu-aarch64 -p 16384 -L /usr/aarch64-linux-gnu {unpack(program, "linux-aarch64", lab.directory)}/{program} "$@"\n')
    script.chmod(0o755)
    return str(script)


require_release()
with scenario() as lab:
    enr, dolc = (str(unpack(program, "linux-x86_64", lab.directory) / program) for program in ("enr", "dolc"))
    arm_enr, arm_dolc = emulated("enr"), emulated("dolc")
    nodes.ENR = enr
    laptop, nas = machine(lab, "laptop"), machine(lab, "nas")
    nodes.ENR = arm_enr
    lab.cleanups.append((stub := Stub()).close)
    pi = machine(lab, "pi", settings=provider("stub", stub.url))
    lab.verify("it joins two nodes for x86-64, and becomes a voter",
               until(lambda: laptop.accepts(pi) and pi.is_voter() and all(one.has_voters(3) for one in lab.nodes)))
    await_status(laptop, 200)
    lab.verify("it serves a model", ask(laptop, stream=True).good and stub.calls)
    nas.kill()
    lab.verify("a payment commits with its vote", until(lambda: laptop.pay(pi.id, 7) == "paid"))
    lab.verify("its ledger has the payment", until(lambda: pi.credits(pi) == laptop.credits(pi) >= 7))
    hashes = [run(program, "dev", "sim", "--kill", "nexus@30", seconds=LONG_S).find(r"^state +(\w+)") for program in (enr, arm_enr)]
    lab.verify("the simulator gives the README's hash", hashes[0] == hashes[1] and f"state     {hashes[0]}" in (SOURCE / "README.md").read_text())
    for name, program in (("x86", dolc), ("arm", arm_dolc)):
        run(program, SOURCE / "docs/examples/orders/orders.dol", "--target", "wasm", "-o", lab.path(name), seconds=LONG_S)
    lab.verify("dolc writes the same WebAssembly", filecmp.cmp(lab.path("x86/orders.wasm"), lab.path("arm/orders.wasm"), shallow=False))
