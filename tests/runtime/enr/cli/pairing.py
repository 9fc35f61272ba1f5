# RUN
# CHECKS: 6
# LONG
# SIMULATED
# BUILD: optimized
# NEEDS: enr:node
"""Only a machine that knows the code of `enr invite` can join with it."""
import concurrent.futures
import socket

from lab import TIMEOUT_S, check, expect, main
from security.peer import STRANGER_ALPN, TYPES, Stranger

PAIR, REFUSED = bytes([TYPES["NODE_PAIR"]]), bytes([TYPES["NODE_REFUSED"]])
BASE_POINT = b"\x58" + b"\x66" * 31  # of Ed25519, as a SPAKE2 message that is well-formed


def invite(node, *options):
    return node.enr("invite", *options).find(r"enr join (\d{6})$")


def join(lab, inviter, code, port=None):
    return lab.join(inviter, invitation=(f"127.0.0.1:{port or inviter.port}", code), start=False).joined


def other_than(code):
    return f"{(int(code) + 1) % 1000000:06}"


def connected(lab, node):
    stranger = Stranger(lab)
    stranger.connect(node, STRANGER_ALPN)
    stranger.send(stranger.proof())
    stranger.receive()
    return stranger


@check
def a_code_admits_one_machine_with_the_rights_of_its_invitation(lab):
    founder = lab.found()
    replaced, code = invite(founder), invite(founder, "--guest")
    expect(replaced == code or join(lab, founder, replaced).fails("the code is wrong"), "an old code works")
    expect(join(lab, founder, code).succeeds("Joined"), "the code does not work")
    expect([peer["rights"] for peer in founder.status()["peers"] if peer["id"] != founder.id] == [[]], "no guest")
    expect(join(lab, founder, code).fails("was used"), "the code works twice")


@check
def a_code_may_be_typed_in_two_halves(lab):
    founder = lab.found()
    for separator in " -":
        code = invite(founder)
        words = (code[:3] + separator + code[3:]).split()
        joined = lab.join(founder, invitation=(f"127.0.0.1:{founder.port}", *words), start=False).joined
        expect(joined.succeeds("Joined"), joined.output)


@check
def three_wrong_codes_void_the_right_one(lab):
    founder = lab.found()
    code = invite(founder)
    for _ in range(3):
        expect(join(lab, founder, other_than(code)).fails("the code is wrong"), "a wrong code works")
    expect(join(lab, founder, code).fails("tried three times") and founder.has_logged("invitation.exhausted"),
           "the code allows a fourth attempt")
    expect(join(lab, founder, invite(founder)).succeeds(), "a new code does not work")


@check
def an_attempt_counts_even_if_the_stranger_does_not_finish_it(lab):
    founder = lab.found()
    invite(founder)
    stranger, responses = connected(lab, founder), []
    for _ in range(4):
        stranger.send(PAIR + b"A" + BASE_POINT)
        responses.append(stranger.receive())
    expect([one[:1] for one in responses] == [PAIR, PAIR, PAIR, REFUSED], responses)
    for proof in bytes(32), responses[0][-32:]:  # the second is the server's own
        stranger = connected(lab, founder)
        stranger.send(PAIR + proof)
        expect(stranger.receive_all() == [REFUSED], "a false proof gets the token")


@check
def a_relay_in_the_middle_gets_nothing(lab):
    founder = lab.found()
    code, facing_client = invite(founder), Stranger(lab)
    with socket.create_server(("127.0.0.1", lab.port())) as server, concurrent.futures.ThreadPoolExecutor() as pool:
        server.settimeout(TIMEOUT_S)
        joined = pool.submit(join, lab, founder, code, server.getsockname()[1])
        facing_client.accept(server)
        facing_client.send(facing_client.proof())
        facing_client.receive()
        first = facing_client.receive()
        facing_inviter = connected(lab, founder)
        facing_inviter.send(first)
        facing_client.send(response := facing_inviter.receive())
        expect(response[:1] == PAIR and facing_client.receive_all() == [], "the client sends its proof to the relay")
        expect(joined.result().fails("the code is wrong"), "the client accepts the relay")


@check
def a_member_without_the_right_gets_no_code(lab):
    member = lab.member(lab.found())
    expect(member.enr("invite").fails() and member.post("/v1/pairing")["error"]["code"] == "not_permitted",
           "a member can invite")


main()
