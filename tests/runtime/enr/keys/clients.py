"""Helpers for the checks of API keys and of federation."""
import base64
import hashlib
import hmac
import json

from gateway.household import ask, await_status
from lab import enr, expect, request, until


def succeeds(result):
    expect(result.returncode == 0, result.output)
    return result.stdout.strip()


def fails(result, words):
    expect(result.returncode == 2 and words in result.output, f"exit {result.returncode}: {result.output}")


def bearer(key):
    return {"Authorization": "Bearer " + key}


def add_key(node, name, *options):
    return succeeds(node.enr("key", "add", name, *options))


def narrow(key, *options):
    return succeeds(enr("key", "narrow", key, *options))


def decode(key):
    return base64.urlsafe_b64decode(key + "==")


def encode(data):
    return base64.urlsafe_b64encode(data).decode().rstrip("=")


def with_caveat(key, caveat):
    """Adds any caveat of less than 128 bytes, as the paper on macaroons describes."""
    data = decode(key)
    mac = hmac.new(data[-32:], caveat, hashlib.sha256).digest()
    return encode(data[:-35] + bytes([2, len(caveat)]) + caveat + b"\0\0\6\40" + mac)


def await_key(node, key, status, words=b"", **fields):
    answer = await_status(node, status, headers=bearer(key), **fields)
    expect(words in answer.raw, str(answer))
    return answer


def status_of(node, key, **fields):
    return ask(node, headers=bearer(key), **fields).status


def models_of(node, key="none"):
    listing = json.loads(request(node.gateway, "GET", "/v1/models", headers=bearer(key))[1])
    return [model["id"] for model in listing["data"]]


def listed(node, name):
    return next(key for key in node.status()["api_keys"]["keys"] if key["name"] == name)


def await_audit(node, *words):
    """Waits until one line of the node's audit log has all words."""
    def lines():
        return node.enr("audit", "--log", "audit", "--author", node.id, "--json").stdout.splitlines()
    expect(until(lambda: any(all(word in line for word in words) for line in lines())),
           f"the audit log lacks {words}")


def await_refusal(node, reason, words=""):
    expect(until(lambda: any(f"({reason})" in line and words in line for line in node.log().splitlines())),
           f"the log has no refusal ({reason}) with {words!r}")
