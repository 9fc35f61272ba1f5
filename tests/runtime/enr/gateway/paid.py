# RUN
# CHECKS: 8
# SIMULATED
# LONG
# NEEDS: enr:gateway
"""Requests between nodes are reserved and settled in the ledger."""
import json
import os
import signal

from gateway.client import ANN, BOB, KEYS, PRICE, chat
from gateway.household import (await_balance, await_providers, await_status, engine, machine,
                               providers, read_words, reload, send, stalling)
from lab import check, expect, main, until
from lab.models import TOKENS, fine


@check
def a_provider_earns_what_it_has_served_and_no_more(lab):
    stub = engine(lab)
    buyer, seller = machine(lab, "buyer"), machine(lab, "seller", stub, settings=PRICE)
    expect(await_status(buyer, 200, stream=True).good, "the stream is damaged")
    expect(1024 < stub.bodies[-1]["max_tokens"] < 2048, "the limit does not suit the context")
    await_balance(buyer, seller, TOKENS)
    await_status(seller, 200)  # is free
    stub.answer = lambda call: call.whole(400, {"error": {"message": "no"}})
    await_status(buyer, 400)
    await_balance(buyer, seller, TOKENS)
    stub.answer = lambda call: call.whole(200, {**call.result(), "usage": {"total_tokens": 90_000_000}})
    await_status(buyer, 200, max_tokens=1000)
    await_balance(buyer, seller, TOKENS + len(json.dumps(chat(max_tokens=1000))) + 256 + 1000)
    reload(buyer, "max_price_per_1k_tokens = 999")
    expect(until(lambda: b"max_price" in await_status(buyer, 503).raw), "the reason is missing")
    reload(seller, "dynamic_pricing = true")
    expect(until(lambda: [one["price_per_1k_tokens"] for one in providers(buyer).values()] == [500]),
           "the price of an idle server does not fall")


@check
def the_oracle_follows_settled_payments(lab):
    buyers = [machine(lab, "first")]
    buyers += [machine(lab, name, rights=["--credits", "9000"]) for name in ("second", "third")]
    seller = machine(lab, "seller", engine(lab), settings=PRICE)

    def prices():
        return [model.get("reference_price") for model in seller.status()["gateway"]["models"]]
    for buyer in buyers:
        expect(not any(prices()), "there is a price without three quotes")
        await_status(buyer, 200)
    expect(until(lambda: prices() == [1000]), str(prices()))


@check
def neither_side_gets_around_the_limit_of_a_request(lab):
    def floods(call):
        call.stream([call.event({"content": "x" * 20_000})], end=False)
        call.die()
    stubs = [engine(lab, floods) for _ in range(3)]
    buyer = machine(lab, "buyer", keys=KEYS)
    seller = machine(lab, "seller", *stubs, settings=PRICE)
    await_providers(buyer, 3)
    await_status(buyer, 429, headers=ANN, max_tokens=96_000)
    await_status(buyer, 200, headers=BOB, stream=True)
    (body,) = [body for stub in stubs for body in stub.bodies]
    await_balance(buyer, seller, body["max_tokens"])
    for stub in stubs:
        stub.answer, stub.bodies = fine, []
    await_status(buyer, 200, headers=BOB, n=50.0, max_output_tokens=5)
    (body,) = [body for stub in stubs for body in stub.bodies]
    expect((body["n"], body["max_tokens"]) == (1, 5), str(body))


@check
def a_buyer_that_stops_pays_for_its_open_streams(lab):
    stalls, _ = stalling(lab)
    seller = machine(lab, "seller", engine(lab, stalls), settings=PRICE)
    buyer = machine(lab, "buyer", rights=["--guest", "--credits", "9000"])
    await_balance(seller, buyer, 9000)
    before = seller.balances()[seller.id]
    response = until(lambda: (one := send(buyer, chat(stream=True))).status == 200 and one)
    read_words(response)
    buyer.stop()
    expect(b"shutting down" in response.read(), "the stream ends without an error")
    await_balance(seller, seller, before + 8)


@check
def a_member_without_credits_is_told_how_to_get_some(lab):
    stub = engine(lab)
    seller, buyer = machine(lab, "seller", stub, settings=PRICE), machine(lab, "buyer")
    answer = await_status(buyer, 402)
    expect(b"enr credits pay buyer" in answer.raw and not stub.calls, str(answer))
    expect(until(lambda: seller.pay(buyer.id, 10_000) == "paid"), "the founder cannot pay")
    await_status(buyer, 200)


@check
def an_invitation_pays_its_credits_once(lab):
    founder = lab.found()
    guest = lab.join(founder, rights=["--guest", "--credits", "700"], start=False)
    founder.kill()
    expect(guest.start() and founder.start(), "a node does not start")
    await_balance(founder, guest, 700)
    founder.stop()
    founder.write("grants/" + guest.id, "700\n")  # as after a crash right behind the payment
    founder.start()
    expect(until(lambda: not os.listdir(founder.directory + "/grants")), "the grant stays open")
    await_balance(founder, guest, 700)


@check
def only_priced_requests_need_a_quorum(lab):
    voter, dear = machine(lab, "voter"), engine(lab, models=["dear"])
    table = f'[[gateway.providers]]\nname = "dear"\nurl = "{dear.url}"\n{PRICE}'
    machine(lab, "seller", engine(lab), settings=table)
    buyer = machine(lab, "buyer", rights=["--guest"])
    await_providers(buyer, 2)
    voter.kill()
    expect(until(lambda: b"cannot reserve" in await_status(buyer, 503, model="dear").raw) and
           not dear.calls, "a priced request was served")
    await_status(buyer, 200)


@check
def a_reservation_that_commits_too_late_is_released(lab):
    voter = machine(lab, "voter")
    seller = machine(lab, "seller", engine(lab), settings=PRICE)
    buyer = machine(lab, "buyer", rights=["--guest", "--credits", "9000"])
    await_status(buyer, 200)
    await_balance(voter, seller, TOKENS)
    voter.process.send_signal(signal.SIGSTOP)
    try:
        await_status(buyer, 503)
    finally:
        voter.process.send_signal(signal.SIGCONT)
    await_status(buyer, 200)
    await_balance(voter, seller, 2 * TOKENS)


main()
