"""Gives a network one of everything, and takes the inventory."""
import json
import random

from gateway.household import machine
from lab import expect, request, until
from lab.models import write_model
from spirits.projects import deploy, project

RUNS = 2
SETTINGS = '''require_key = true
[[jobs]]
name = "greet"
command = ["echo", "hello"]
cpu_millicores = 10
isolate = false
'''
COUNTER = '''let count: UInt64 = store_get("count").parse().unwrap_or(0)
_ = store_set("count", count.saturating_add(1).to_string())
count.saturating_add(1).to_string()'''


def does(node, *arguments, **options):
    result = node.enr(*arguments, **options)
    expect(result.succeeds(), lambda: f"enr {' '.join(map(str, arguments))}: {result.output}")
    return result


def member(lab, name, inviter=None, rights=(), settings=SETTINGS):
    return machine(lab, name, settings=settings, founder=inviter, founds=not inviter, rights=rights)


def network(lab, count):
    """The first two nodes are admins."""
    nodes = [member(lab, "n1")]
    nodes += [member(lab, f"n{i + 1}", nodes[0], ["--admin"] if i == 1 else []) for i in range(1, count)]
    await_mesh(nodes)
    return nodes


def await_mesh(nodes):
    voters = 1 if len(nodes) < 3 else 3 if len(nodes) < 5 else 5
    expect(until(lambda: all(a.accepts(b) and a.has_voters(voters) for a in nodes for b in nodes)),
           "the nodes do not all connect")


def accepts_key(node, key):
    return request(node.gateway, "GET", "/v1/models", headers={"Authorization": "Bearer " + key})[0] == 200


def add_key(node, name):
    return does(node, "key", "add", name).stdout.strip()


def notes(node, space="home"):
    listing = node.json("memory", "list", space, "--limit", "100") or {"notes": []}
    return sorted(note["text"] or "" for note in listing["notes"])


def file_names(node):
    return sorted(file["name"] for file in node.json("file", "list")["files"])


def add_file(lab, node, name):
    lab.path(name).write_bytes(random.Random(name).randbytes(300_000))
    does(node, "file", "add", lab.path(name))


def has_file(lab, node, name):
    found = name in file_names(node) and node.json("file", "get", name)
    return bool(found) and open(found["path"], "rb").read() == lab.path(name).read_bytes()


def follow(node, admin, *rights):
    node.stop()
    result = does(node, "follow", *admin.invite(*rights))
    expect(node.start(), "a follower does not start")
    return result


class Estate:
    """What one admin has set up."""

    def __init__(self, lab, admin):
        self.lab = lab
        self.key = add_key(admin, "family")
        does(admin, "memory", "add", "home", "the only copy of a recipe")
        add_file(lab, admin, "photos")
        deploy(admin, project(lab, "counter", COUNTER, 'capabilities = ["store"]\n[triggers]\nhttp = true'))
        expect(until(lambda: self.run_spirit(admin) >= RUNS), "the Spirit does not run")
        write_model(lab.path("m.gguf"))
        lab.path("fleet.toml").write_text(f'[[models]]\nname = "m"\nfile = "{lab.path("m.gguf")}"\n')
        does(admin, "apply", lab.path("fleet.toml"))
        self.partner = member(lab, "partner", settings="")
        does(self.partner, "memory", "add", "theirs", "a note of the partner")
        for lender, borrower, name, space in (admin, self.partner, "us", "home"), (self.partner, admin, "friend", "theirs"):
            shared = does(lender, "share", "friend" if lender is admin else "us", "--spaces", space)
            does(borrower, "federate", shared.find(r"^enr partner federate (\S+)"), "--name", name)

    def run_spirit(self, node):
        """Returns how often the Spirit has run according to its store, or 0."""
        owners = [one["owner"] for one in node.status()["spirits"] if one["name"] == "counter"]
        result = len(owners) == 1 and node.enr("spirit", "run", "counter@" + owners[0])
        return int(result.stdout.split()[0]) if result and result.succeeds() else 0

    def has_spirit(self, node):
        count = self.run_spirit(node)
        expect(count == 0 or count > RUNS, f"{node.name} has lost the Spirit's store")
        return count

    def checks(self, node):
        return {
            "key": lambda: accepts_key(node, self.key),
            "note": lambda: "the only copy of a recipe" in notes(node),
            "file": lambda: has_file(self.lab, node, "photos"),
            "Spirit": lambda: self.has_spirit(node),
            "model": lambda: [one["name"] for one in json.loads(node.request("GET", "/v1/fleet")[1])["models"]] == ["m"],
            "job": lambda: node.enr("job", "run", "greet").says("hello"),
            "lender": lambda: notes(node, "theirs@friend") == ["a note of the partner"],
            "borrower": lambda: "the only copy of a recipe" in notes(self.partner, "home@us"),
        }

    def is_whole(self, *nodes):
        for node in nodes:
            for name, holds in self.checks(node).items():
                expect(until(holds), f"{node.name} has lost the {name}")
        return True
