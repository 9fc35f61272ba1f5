"""Payments with idempotency keys, as a careful client makes them."""
import http.client
import json
import uuid

from .conditions import until


def ask(node, method, path, body=None, key=None, seconds=20):
    """Returns a node's response as JSON, or {} if there is none."""
    headers = {} if key is None else {"Idempotency-Key": str(key)}
    try:
        return json.loads(node.request(method, path, body, headers, seconds)[1])
    except (OSError, http.client.HTTPException, ValueError):
        return {}


def batch_status(node, body, key):
    return ask(node, "POST", "/v1/payments", body, key).get("status")


class Payment:
    """A batch of `count` equal payments, which is applied at most once."""

    def __init__(self, payer, payee, amount, count=1):
        self.payer, self.body, self.key = payer, f"{payee.id} {amount}\n" * count, uuid.uuid4().hex

    def attempt(self):
        """Returns whether the batch is paid. A refusal is final for its key, so the next attempt
        has a new one."""
        status = batch_status(self.payer, self.body, self.key)
        if status == "refused":
            self.key = uuid.uuid4().hex
        return status == "paid"

    def repeat(self):
        """Like attempt(), but always keeps the key."""
        return batch_status(self.payer, self.body, self.key) == "paid"


def pay_once(payer, payee, amount, count=1):
    return until(Payment(payer, payee, amount, count).attempt)
