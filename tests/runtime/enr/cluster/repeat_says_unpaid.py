# RUN
# CHECKS: 13
# SIMULATED
# LONG
# NEEDS: enr:node
"""Payments are made, and are repeated after the payer has restarted without a network, and after
the payee has died. No answer may claim that nothing was paid."""
import json
import os
import pty
import re
import subprocess

from cluster.common import pause
from lab import ENR, request, scenario, until
from lab.payments import batch_status

KEY = "it's 78"


def batch_ends(status):
    return batch_status(payer, f"{payee.id} 5", 77) == status


def purchase(*options):
    return payer.enr("pay", "--key", KEY, *options, payee.id, 50)


def notice_on_a_terminal():
    terminal, stderr = pty.openpty()
    os.set_blocking(terminal, False)
    with subprocess.Popen(payer.machine.command(ENR, "status"), stderr=stderr) as command:
        notice = until(lambda: os.read(terminal, 200))
        command.kill()
    return notice or b""


with scenario(on_machines=True) as lab:
    founder, payer, payee = lab.network(3)
    lab.require("node 2 pays",
                until(lambda: batch_ends("paid")) and until(lambda: purchase().succeeds()))

    pause(payer)
    lab.verify("enr credits pay says that it waits for a node that hangs",
               payer.enr("pay", "--timeout", 2, payee.id, 7).exits(2, "does not respond; waiting"))
    lab.verify("so do other commands, on a terminal", b"waiting up to" in notice_on_a_terminal())

    payer.kill()
    payer.machine.isolate()
    lab.require("node 2 restarts", payer.start())
    lab.verify("without a quorum, the outcome of a repeated payment is unknown",
               batch_ends("unknown"))
    lab.verify("enr credits pay exits with 3 and prints how to look the key up",
               purchase("--timeout", 2).exits(3, re.escape(r"enr credits payment 'it'\''s 78'")))
    lab.verify("without a quorum, a lookup does not report that the key is unused",
               payer.enr("payment", 77, "--timeout", 2).exits(3))
    lost_key = payer.enr("pay", "--timeout", 2, payee.id, 7).find("^ *enr credits payment (.*)")
    lab.verify("enr credits pay makes a key", lost_key)
    lab.verify("an unknown outcome is reported with its cause",
               until(lambda: payer.has_finding("no_quorum"))
               and payer.enr("payment", 77, "--timeout", 1).exits(3, "majority .* is unreachable"))
    health = json.loads(payer.machine.call(request, payer.http, "GET", "/v1/health")[1])
    doctor = payer.enr("doctor")
    lab.verify("the health lists the cause, and enr doctor does not refer to itself",
               health["problems"] == ["no_quorum"] and doctor.exits(1)
               and not doctor.says("enr doctor"))

    late = payer.machine.spawn(ENR, "credits", "pay", "--timeout", 55, "--key", 79, founder.id, 100)
    lab.require("enr credits pay waits", until(lambda: late.result().says("retrying")))
    payer.kill()
    payer.machine.reconnect()
    lab.require("node 2 restarts", payer.start())
    code = late.finish().returncode
    # The payee may not be known to be alive yet, in which case the payment is refused.
    lab.verify("enr credits pay retries across a restart of its node, and a lookup agrees",
               code in (0, 1) and payer.enr("payment", 79).exits(code))
    lab.verify("a payment that never reached the ledger is refused for good",
               until(lambda: payer.enr("payment", lost_key).exits(1))
               and payer.enr("pay", "--key", lost_key, payee.id, 7).exits(1))

    payee.kill()
    lab.require("node 2 misses the payee", until(lambda: not payer.sees(payee)))
    lab.verify("a repeated payment is reported as paid although the payee is down",
               until(lambda: purchase().succeeds()) and batch_ends("paid"))
    lab.verify("a key cannot be used for another payment",
               payer.enr("pay", "--key", 77, payee.id, 6).exits(1, "different payment"))
    lab.verify("each payment was made once", payer.credits(payee) == 1055)
