"""Priced models on real nodes. See paid.sh."""
import json
import os
import resource
import threading

from cases import ANN, BOB, KEYS, PRICE, Answer, chat, fine, together
from household import (await_providers, await_status, engine, machine, providers, read_words, reload,
                       send, stalling)
from lab import check, expect, leader, main, until

TOKENS = 170  # of one answer of the stub


def await_balance(node, owner, credits):
    """Waits until `owner` has exactly `credits`, and nothing is reserved any more."""
    def state():
        return node.balances().get(owner.id, 0), node.state()["holdings"]["reserved"]["amount"]
    expect(until(lambda: state() == (credits, 0)), lambda: f"{state()} instead of {(credits, 0)}")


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
def neither_side_gets_around_the_limit_of_a_request(lab):
    def floods(call):
        call.stream([call.event({"content": "x" * 20_000})], end=False)
        call.die()
    stubs = [engine(lab, floods) for _ in range(3)]
    buyer = machine(lab, "buyer", settings='keys_file = "keys"', files=KEYS)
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
    expect(b"enr pay buyer" in answer.raw and not stub.calls, str(answer))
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
    machine(lab, "seller", engine(lab), settings=table, rights=["--guest"])
    buyer = machine(lab, "buyer", settings="trust_guests = true", rights=["--guest"])
    await_providers(buyer, 2)
    voter.kill()
    expect(until(lambda: b"cannot reserve" in await_status(buyer, 503, model="dear").raw) and
           not dear.calls, "a priced request was served")
    await_status(buyer, 200)


@check
def tokens_credits_and_budgets_agree_under_faults(lab):
    """Sends 1,000 concurrent streams. Every tenth client disconnects, and the leader is killed."""
    voters = [machine(lab, name) for name in ("v1", "v2", "v3")]
    expect(until(lambda: all(len(node.state()["voters"]) == 3 for node in voters)), "no voters")
    stalls, _ = stalling(lab)
    stub = engine(lab, lambda call: (stalls if "user" in call.body else fine)(call), slots=48)
    seller = machine(lab, "seller", stub, settings=PRICE, rights=["--guest"])
    buyer = machine(lab, "buyer", settings='trust_guests = true\nkeys_file = "keys"',
                    rights=["--guest"], files={"keys": "bob key-bob 900000\n"})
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
    expect(buyer.read("gateway.spent") == b"bob %d\n" % sum(served), "the budget disagrees")


resource.setrlimit(resource.RLIMIT_NOFILE, (resource.getrlimit(resource.RLIMIT_NOFILE)[1],) * 2)
main()
