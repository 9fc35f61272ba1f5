# RUN
# CHECKS: 1
# SIMULATED
# NEEDS: enr:gateway
"""What scripts need of the command line: enr invite --json, --token-file and enr wait."""
import hashlib
import json
import subprocess

from gateway.household import engine, machine
from lab import ENR, TIMEOUT_S, Node, check, enr, expect, main

NO_GATEWAY = '\n[gateway]\naddress = ""\ndiscover_ports = []\n'


def with_input(text, *arguments):
    return subprocess.run([ENR, *arguments], input=text, capture_output=True, text=True,
                          timeout=TIMEOUT_S)


def succeeds(result):
    expect(result.returncode == 0, f"{result.args}: {result.stderr}")
    return result.stdout


def fails(result, code, message):
    expect(result.returncode == code and message in result.stderr,
           f"{result.args}: exit status {result.returncode}: {result.stderr}")


def wait(node, *conditions):
    succeeds(node.enr("wait", "--timeout", str(TIMEOUT_S), *conditions))


def times_out(node, message, *conditions):
    fails(node.enr("wait", "--timeout", "0", *conditions), 1, message)


@check
def a_script_joins_federates_and_waits(lab):
    founder = machine(lab, "founder", engine(lab))
    wait(founder, "--members", "1", "--model", "m")
    times_out(founder, "1 of 2 members are connected", "--model", "m", "--members", "2")
    times_out(founder, "no provider serves the model x", "--model", "m", "--model", "x")
    fails(founder.enr("wait", "--members", "two"), 2, "--members must be an integer")

    times_out(founder, "no reachable node has the file notes", "--file", "notes")
    founder.write("notes", "abc")
    succeeds(founder.enr("file", "add", founder.directory + "/notes"))
    wait(founder, "--file", "notes", "--file", "sha256:" + hashlib.sha256(b"abc").hexdigest())

    invitation = json.loads(succeeds(founder.enr("invite", "--json", "--guest")))
    guest = Node(lab)
    join = ["join", invitation["address"], *guest.options(), "--no-start", "--token-file"]
    fails(enr(*join, lab.directory + "/missing"), 2, "missing: No such file")
    fails(with_input(" \n", *join, "-"), 2, "standard input: expected a token")
    fails(enr(*join, "-", invitation["token"]), 2, "give only the address")
    succeeds(with_input(invitation["token"] + "\r\n", *join, "-"))
    guest.write("enr.toml", NO_GATEWAY, "a")
    times_out(guest, "the node is not running")
    times_out(founder, "1 of 2 members are connected", "--members", "2")
    guest.start(wait=False)
    wait(guest, "--members", "2", "--model", "m")
    expect(guest.status()["node"]["nexus"] == founder.id, "enr wait has ended too early")

    other = lab.found(NO_GATEWAY)
    shared = json.loads(succeeds(founder.enr("share", "other", "--models", "m", "--json")))
    times_out(founder, "the partner other is invited", "--partner", "other")
    other.write("invitation", shared["invitation"] + "\n")
    federate = ["federate", "--name", "home", "--token-file", other.directory + "/invitation"]
    fails(other.enr(*federate, shared["invitation"]), 2, "either an invitation or --token-file")
    fails(other.enr("federate"), 2, "either an invitation or --token-file")
    succeeds(other.enr(*federate))
    wait(other, "--partner", "home")


main()
