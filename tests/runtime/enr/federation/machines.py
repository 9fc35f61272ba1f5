# RUN
# CHECKS: 6
# SIMULATED
# NEEDS: enr:gateway
"""Three networks on separate machines, with default settings. Machine 1 lends a model to the
network of the machines 2 and 3. Machine 4 is a third network."""
import json
import pathlib

from gateway.client import avoid_midnight
from lab import request, scenario, until

GATEWAY = pathlib.Path(__file__).resolve().parents[1] / "gateway"


def status_of(node, model):
    body = json.dumps({"model": model, "messages": [{"role": "user", "content": "Hello"}]})
    return node.machine.call(request, 7948, "POST", "/v1/chat/completions", body,
                             {"Authorization": "Bearer " + key})[0]


def is_reached_by(count):
    health = json.loads(bob.machine.call(request, bob.http, "GET", "/v1/health")[1])
    return len(health["partners"][0]["reached_by"]) == count


with scenario(on_machines=True) as lab:
    lender = lab.machine()
    for server in (8080, "llamacpp", "smol.gguf"), (11434, "library", "private"):
        lender.spawn("python3", GATEWAY / "joined_programs.py", "serve", *server)
    alice = lab.found(options=["--name", "alice"], machine=lender)
    bob = lab.found(options=["--name", "bob"])
    member, stranger = lab.member(bob), lab.found()
    avoid_midnight()

    share = alice.enr("share", "bob", "--models", "smol*", "--tokens-per-day", 300)
    added = bob.enr("key", "add", "anna", "--partners", "alice")
    lab.require("there is a share and a key", share.succeeds() and added.succeeds())
    invitation, key = share.stdout.split()[-1], added.stdout.strip()
    lab.verify("a shared model answers at another node of the partner",
               bob.enr("federate", invitation).succeeds()
               and until(lambda: status_of(member, "smol") == 200))
    lab.verify("another model does not", status_of(member, "private") == 404)
    lab.verify("a third network is refused and logged", stranger.enr("federate", invitation).fails()
               and until(lambda: "partner_invitation" in alice.log()))

    lab.require("both nodes reach the partner", until(lambda: is_reached_by(2)))
    lender.faults.side, member.machine.faults.is_mute = 1, True
    is_cut = until(lambda: is_reached_by(1)) and until(lambda: status_of(member, "smol") == 503)
    member.machine.faults.is_mute = False
    lab.verify("/v1/health shows a cut between one node and the partner",
               is_cut and until(lambda: is_reached_by(2)))

    lab.verify("the limit applies to all nodes of the partner",
               until(lambda: status_of(member, "smol") == 200) and status_of(bob, "smol") == 429)
    lab.verify("the share ends",
               alice.enr("partner", "end", "bob").succeeds() and status_of(bob, "smol") != 429
               and all(until(lambda: status_of(node, "smol") == 404) for node in (bob, member)))
