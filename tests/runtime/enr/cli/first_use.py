# RUN
# CHECKS: 14
# LONG
# WAITS: multicast DNS, Avahi and terminals are not simulated
# NEEDS: enr:gateway namespaces avahi-daemon systemd-analyze
"""Follows the tutorial on three machines, of which one runs Avahi."""
import os
import pathlib
import pty
import re
import shutil
import tempfile

from lab import ENR, run, scenario, until
from lab.commands import Process
from lab.models import TEXT, Stub

HERE = pathlib.Path(__file__).resolve().parent
TUTORIAL = (HERE.parents[3] / "docs/enr/tutorial.md").read_text()
JARGON = re.compile(r"\b(credits?|entropy|gates?|terms?|regions?)\b", re.I)
NOBODY = 65534
outputs = []


def machine(lab, name):
    """Has its own host name and units, and the script `systemctl` of this directory."""
    one = lab.machine()
    (one.home / "units").mkdir()
    one.wrapper = ["unshare", "-mu", "sh", "-ec", f'hostname {name}; PATH={HERE}:$PATH; '
                   'mount --bind "$HOME/units" /etc/systemd/system; exec "$@"', "-"]
    return one


def enr(where, *words):
    outputs.append((result := where.run(ENR, *words)).output)
    return result


def at_a_terminal(lab, where, *words):
    """Runs a command, and answers its question with the Enter key."""
    master, slave = pty.openpty()
    process = Process(where.command("sh", "-c", 'exec "$@" 2>&0', "-", ENR, *words), lab.path(words[0]), stdin=slave)
    os.write(master, b"\n")
    outputs.append((result := process.finish()).output)
    return result


def code_of(inviter):
    return enr(inviter, "invite").find(r"enr join (\d{6})$")


with scenario(on_machines=True) as lab:
    laptop, nas, pi = machines = [machine(lab, name) for name in ("laptop", "nas", "pi")]
    lab.path("avahi.conf").write_text("[server]\nenable-dbus=no\n")
    avahi = laptop.spawn("avahi-daemon", "-f", lab.path("avahi.conf"), "--no-chroot", "--no-drop-root", "--no-rlimits")
    lab.require("Avahi starts", until(lambda: avahi.result().says("Server startup complete")))
    lab.cleanups.append(nas.call(lambda: Stub(models=["smollm2:135m"], port=8080)).close)

    lab.verify("enr init installs a service and returns", at_a_terminal(lab, laptop, "init").succeeds("runs as a service"))
    lab.verify("systemd accepts the unit", not run("systemd-analyze", "verify", "--man=no", laptop.home / "units/enr.service").output)
    code = code_of(laptop)
    lab.verify("a wrong code fails", enr(nas, "join", f"{(int(code) + 1) % 1000000:06}").fails("the code is wrong"))
    lab.verify("the code alone finds the network", at_a_terminal(lab, nas, "join", code).succeeds("runs as a service"))
    lab.verify("an address serves instead of mDNS", enr(pi, "join", laptop.address, code_of(laptop), "--service").succeeds())
    lab.verify("the third machine gets an answer", enr(pi, "wait", "--model", "smollm2:135m", "--members", 3).succeeds()
               and enr(pi, "run", "smollm2:135m", "Hello").succeeds(TEXT.strip()))
    lab.verify("a misspelt model gets a suggestion", enr(pi, "run", "smolm2:135m", "Hello").fails("did you mean the model smollm2:135m"))
    lab.verify("the status begins with the machines and their models",
               until(lambda: enr(pi, "status").succeeds(r"\AMACHINE", "^nas +Alive", "^smollm2:135m .* nas")))

    everyday = ["models", "doctor", "status members", "key add anna", "key list", "config gateway.address",
                "memory add default The key is under the mat", "memory search default key", "file list", "job list"]
    lab.verify("the everyday commands work", all(enr(laptop, *line.split()).succeeds() for line in everyday))
    lab.verify("a healthy start logs no warning",
               not [line for one in machines for line in (one.home / "journal").read_text().splitlines()
                    if re.search("Z (warn|error) ", line) and not print(line)])
    lab.verify("one command removes the service", enr(nas, "node", "uninstall").succeeds("data is still")
               and not list((nas.home / "units").iterdir()) and enr(nas, "status").fails("cannot connect"))
    until(lambda: enr(laptop, "status").says("^nas +Suspect"))
    outputs += [TUTORIAL, *((one.home / "journal").read_text() for one in machines)]
    neighbour = machine(lab, "neighbour")
    enr(neighbour, "init", "--service")
    codes = [code_of(neighbour), code_of(laptop)]
    lab.verify("two networks can invite at the same time", all(
        nas.run(ENR, "join", code, "--no-start", "--data-dir", lab.path(code)).succeeds()
        for code in codes))
    home = pathlib.Path(tempfile.mkdtemp(dir="/tmp"))  # other users cannot enter the lab's directory
    lab.cleanups.append(lambda: shutil.rmtree(home))
    os.chown(home, NOBODY, NOBODY)
    lab.verify("sudo -E leaves the node to the owner of the home directory",
               nas.run("env", f"HOME={home}", ENR, "init", "--no-start").succeeds()
               and {path.stat().st_uid for path in home.rglob("*")} == {NOBODY})
    lab.verify("nothing mentions the economy", not [line for text in outputs for line in text.splitlines()
                                                    if JARGON.search(line) and not print(line)])
