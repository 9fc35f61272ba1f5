# RUN
# CHECKS: 10
# WAITS: the kernel must tell several users apart
# LONG
# NEEDS: enr:spirits
"""Tries every cell of the table in docs/enr/design/threat-model.md on real nodes. A cell starts with
what holds by default; rules.py and the tests of keys check the conditions after that."""
import json
import os
import pathlib

from gateway.client import chat
from gateway.household import engine, machine
from lab import request, scenario, until
from lifecycle.estate import add_file, add_key, does
from memory.notes import add
from privacy.actors import NOBODY, has_seen, request_as, server_of
from spirits.projects import deploy, project

JOB = '[[jobs]]\nname = "greet"\ncommand = ["echo", "hello"]\ncpu_millicores = 10\n'


def read_table():
    text = pathlib.Path(os.environ["srcdir"], "docs/enr/design/threat-model.md").read_text()
    header, _, *rows = ([cell.strip() for cell in line.strip("|").split("|")]
                        for line in text.split("\n\n## ")[0].splitlines() if line.startswith("|"))
    return {row[0]: {actor: cell.startswith("yes") for actor, cell in zip(header[1:], row[1:])} for row in rows}


class Actor:
    """Sends requests to a gateway, and runs commands. `engine` is a model server of its own."""

    def __init__(self, name, node, http=None, command=None, engine=None):
        self.name, self.node, self.engine = name.replace(" ", "-"), node, engine
        self.http = http or (lambda method, path, body=None: request(node.gateway, method, path, body and json.dumps(body))[:2])
        self.command = command or node.enr


def as_nobody(node):
    """An outsider can only reach the node's socket through its data directory."""
    return lambda *words: node.enr(*words, user=NOBODY)


def cast(lab):
    """The owner has the data. Its Ollama has the model m, and each actor's server a model of its name."""
    ollama = engine(lab, owner="library")
    ollama.pages["/api/tags"] = {"models": [{"name": "m", "model": "m"}]}
    foreign = server_of(lab, NOBODY, lab.port(), models=["local-user"])
    owner = machine(lab, "owner", ollama, settings=JOB)
    actors = {}
    for role, rights in ("guest", ["--guest"]), ("member", []), ("admin", ["--admin"]):
        stub = engine(lab, models=[role])
        actors[role] = Actor(role, machine(lab, role, stub, *[foreign][:role == "admin"], rights=rights), engine=stub)
    stub = engine(lab, models=["stranger"])
    outsider = machine(lab, "stranger", stub, founds=True, settings=f'[[gateway.providers]]\nname = "x"\nurl = "http://127.0.0.1:{owner.port}/v1"')
    actors["stranger"] = Actor("stranger", outsider, engine=stub)
    host = actors["admin"].node
    bearer = {"Authorization": "Bearer " + add_key(host, "plain")}
    actors["local user"] = Actor("local user", host, lambda *words: request_as(NOBODY, host, *words), as_nobody(host), foreign)
    actors["API key"] = Actor("API key", host, lambda method, path, body=None: request_as(NOBODY, host, method, path, body, bearer), as_nobody(host))
    return owner, ollama, actors


with scenario() as lab:
    owner, ollama, actors = cast(lab)
    notes = {actor.name: add(owner, "a note") for actor in actors.values()}
    readable = add(owner, "another note")
    add_file(lab, owner, "photos")
    deploy(owner, project(lab, "door", '"ran"', "[triggers]\nhttp = true"))

    def pins(actor):
        actor.http("POST", "/api/generate", {"model": "m", "stream": False, "prompt": "pin " + actor.name, "keep_alive": -1})
        return any(body.get("prompt") == "pin " + actor.name and "keep_alive" in body for body in ollama.bodies)

    def receives(actor):
        request(owner.gateway, "POST", "/v1/chat/completions", json.dumps(chat("a secret", actor.name)))
        return bool(actor.engine) and has_seen(actor.engine, "a secret")

    def runs_job(actor):
        number = actor.command("job", "run", "greet", "--detach").find(r"^(\d+)$")
        return bool(number and until(lambda: actor.command("job", "show", number).says("hello"), seconds=5))

    probes = {
        "Use the local models": lambda actor: actor.http("POST", "/v1/chat/completions", chat())[0] == 200,
        "Receive the prompts of others": receives,
        "Pin or unload another machine's model": pins,
        "Read and add notes": lambda actor: (b"another note" in actor.http("GET", "/v1/memory/home/" + readable)[1]) |
                                            (actor.http("POST", "/v1/memory/home", {"text": "x"})[0] == 200 and actor.name != "stranger"),
        "Delete another node's note": lambda actor: actor.http("DELETE", "/v1/memory/home/" + notes[actor.name])[0] == 200,
        "Read files": lambda actor: actor.command("file", "get", "photos").succeeds(),
        "Run jobs": runs_job,
        "Run Spirits": lambda actor: actor.http("GET", "/spirits/door") == (200, b"ran"),
        "Invite": lambda actor: actor.name != "stranger" and actor.command("invite").succeeds(),
        "Set rules, add keys and files": lambda actor: actor.command("access", "model", "x", "owner").succeeds() |
                                                       (actor.name != "stranger" and actor.command("key", "add", "k").succeeds()),
    }
    table = read_table()
    lab.require("each row has a probe", table.keys() == probes.keys())
    for row, cells in table.items():
        # What is allowed comes first, so that everything has spread when the others try.
        wrong = [name for name, is_allowed in sorted(cells.items(), key=lambda cell: not cell[1])
                 if (not until(lambda: probes[row](actors[name])) if is_allowed else probes[row](actors[name]))]
        lab.verify(row + "".join(", wrong for " + name for name in wrong), not wrong)
