"""Steps that the checks of membership share."""
from lab import expect, until


def succeeds(result):
    expect(result.returncode == 0, result.output)
    return result.output


def fails(result, message):
    expect(result.returncode != 0 and message in result.output, result.output)


def await_revoked(victim, *observers):
    expect(until(lambda: all(node.peer(victim.id)["revoked"] for node in observers)),
           "the revocation does not spread")


def await_links(*nodes):
    expect(until(lambda: all(a.accepts(b) for a in nodes for b in nodes)),
           "the nodes do not all connect")


def await_payment(payer, payee):
    expect(until(lambda: payer.pay(payee.id) == "paid"), "a payment fails")
