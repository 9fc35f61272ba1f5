# RUN
# CHECKS: 1
# SIMULATED
# SLOW
# NEEDS: enr:gateway
"""Kills and pauses the nodes of two federated networks at random. $SEED selects the faults."""
import os
import random

from federation.partners import await_state, federate, share
from gateway.household import engine, machine
from lab import check, expect, main
from lab.faults import kill, pause
from keys.clients import add_key, await_key, status_of, succeeds

ROUNDS = 8


@check
def a_share_survives_faults_and_its_end_reaches_a_node_that_was_down(lab):
    draw = random.Random(int(os.environ.get("SEED", 1)))
    stub = engine(lab, models=["m", "private"])
    alice, gpu = machine(lab, "alice"), machine(lab, "gpu", stub)
    bob = machine(lab, "bob", founds=True)
    laptop = machine(lab, "laptop", founder=bob)
    federate(bob, share(alice, "bob", "--models", "m"))
    key = add_key(bob, "anna", "--partners", "alice")
    for _ in range(ROUNDS):
        for node in bob, laptop:
            await_key(node, key, 200)
        victims = draw.sample([alice, gpu, bob, laptop], draw.randint(1, 3))
        repairs = [draw.choice([kill, pause])(node) for node in victims]
        for node in {bob, laptop} - set(victims):
            expect(status_of(node, key, model="private") != 200, "another model has answered")
            if gpu not in victims:
                await_key(node, key, 200)
        for repair in repairs:
            repair()
    restart = kill(gpu)
    succeeds(alice.enr("partner", "end", "bob"))
    restart()
    for node in bob, laptop:
        await_state(node, "alice", "borrows", "refused")
        await_key(node, key, 404)


main()
