"""Helpers for the checks of federation."""
from keys.clients import models_of, succeeds
from lab import expect, until


def share(node, name, *options):
    return succeeds(node.enr("share", name, *options)).split()[-1]


def federate(node, invitation, *options):
    succeeds(node.enr("federate", invitation, *options))


def partner(node, name, direction):
    return next(one for one in node.status()["federation"]["partners"]
                if (one["name"], one["direction"]) == (name, direction))


def await_state(node, name, direction, state):
    expect(until(lambda: partner(node, name, direction)["state"] == state),
           lambda: f"not {state}: {node.status()['federation']}")


def await_models(node, models, key="none"):
    expect(until(lambda: models_of(node, key) == models), lambda: f"{models_of(node, key)} instead of {models}")
