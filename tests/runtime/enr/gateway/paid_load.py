# RUN
# CHECKS: 1
# LONG
# WAITS: it has more threads than the simulated kernel
# BUILD: optimized
# NEEDS: enr:gateway
"""Tokens, credits and budgets agree after 1,000 concurrent paid streams."""
import json
import resource
import threading

from gateway.client import BOB, PRICE, Answer, chat, together
from gateway.household import (await_balance, await_providers, engine, machine, read_words, send,
                               stalling)
from lab import check, expect, leader, main, until
from lab.models import TOKENS, fine


@check
def tokens_credits_and_budgets_agree_under_faults(lab):
    """Sends 1,000 concurrent streams. Every tenth client disconnects, and the leader is killed."""
    voters = [machine(lab, name) for name in ("v1", "v2", "v3")]
    expect(until(lambda: all(len(node.state()["voters"]) == 3 for node in voters)), "no voters")
    stalls, _ = stalling(lab)
    stub = engine(lab, lambda call: (stalls if "user" in call.body else fine)(call), slots=48)
    seller = machine(lab, "seller", stub, settings=PRICE)
    buyer = machine(lab, "buyer", rights=["--guest"],
                    keys={"bob": ["--credits-per-day", "900000"]})
    expect(until(lambda: voters[0].pay(buyer.id, 400_000) == "paid"), "the founder cannot pay")
    await_providers(buyer, 1)

    def tokens_served(index):
        body = chat(stream=True, max_tokens=30, **({} if index % 10 else {"user": "leaves"}))
        response = send(buyer, body, headers=BOB)
        if response.status == 503:  # the seller was suspected, which costs nothing
            return 0
        if index % 10:
            expect(Answer(response, response.read()).good, "a stream is damaged")
            return TOKENS
        read_words(response)
        response.close()
        return len(json.dumps(body)) // 4 + 8

    def answer_and_kill(call, answer=stub.answer, once=threading.Lock()):
        if len(stub.calls) >= 300 and once.acquire(blocking=False):
            leader(voters).kill()
        answer(call)
    stub.answer, served = answer_and_kill, []
    while len(served) < 1000:
        expect(until(lambda: not buyer.state()["closed_gates"].count(seller.id)), "the gate is closed")
        served += filter(None, together(1000 - len(served), tokens_served))
    survivors = [node for node in voters if node.runs()]
    expect(len(survivors) == 2 and len(stub.calls) == 1000, f"{len(stub.calls)} requests ran")
    await_balance(survivors[0], seller, sum(served))
    buyer.stop()
    buyer.start()
    (key,) = buyer.status()["api_keys"]["keys"]
    expect(key["today"]["credits"] == sum(served), f"the key's usage disagrees: {key}")


resource.setrlimit(resource.RLIMIT_NOFILE, (resource.getrlimit(resource.RLIMIT_NOFILE)[1],) * 2)
main()
