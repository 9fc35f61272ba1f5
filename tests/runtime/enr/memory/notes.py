"""Uses the memory of the nodes of a Lab."""
import hashlib
import json
import os
import pathlib
import sqlite3
import urllib.parse

from gateway.household import engine
from lab import BUILD, expect, run, until

MODEL = "tiny-embed"
TOPICS = ["cat kitten feline", "car automobile vehicle", "bread loaf baguette"]


def call(node, method, path, body=None, **query):
    """Returns the status and the JSON of a response from the node's socket."""
    status, text, _ = node.request(method, f"/v1/memory{path}?{urllib.parse.urlencode(query)}",
                                   body and json.dumps(body), seconds=120)
    return status, json.loads(text)


def succeeds(response):
    expect(response[0] == 200, str(response))
    return response[1]


def add(node, text, space="home"):
    return succeeds(call(node, "POST", "/" + space, {"text": text}))["id"]


def delete(node, note, space="home", **options):
    succeeds(call(node, "DELETE", f"/{space}/{note}", **options))


def search(node, query, space="home", **options):
    return [note["text"] for note in succeeds(call(node, "GET", "/" + space, q=query, **options))["notes"]]


def listed(node, space="home"):
    """Returns up to 100 notes by their ids, as they were at one moment."""
    return {note["id"]: note for note in succeeds(call(node, "GET", "/" + space, limit=100))["notes"]}


def texts(node, space="home"):
    return {id: note["text"] for id, note in listed(node, space).items()}


def await_texts(nodes, expected, space="home"):
    for node in nodes:
        expect(until(lambda: texts(node, space) == expected),
               lambda: f"{node.directory} has {texts(node, space)} instead of {expected}")


def await_memory(node, **fields):
    def status():
        return node.status()["memory"] or {}
    expect(until(lambda: fields.items() <= status().items()), lambda: f"expected {fields} in {status()}")


def files_with(directory, *needles):
    """Returns the files that contain one of the byte strings."""
    found = []
    for path in pathlib.Path(directory).rglob("*"):
        try:
            content = path.read_bytes() if path.is_file() else b""
        except FileNotFoundError:
            continue
        found += [str(path)] * any(needle in content for needle in needles)
    return found


def embedding(text):
    """Synonyms share a dimension. The other dimensions tell texts apart."""
    words = text.lower().split()
    topics = [4.0 * any(word in topic.split() for word in words) for topic in TOPICS]
    return topics + [byte / 255 - 0.5 for byte in hashlib.sha256(" ".join(sorted(words)).encode()).digest()]


def embed(request):
    vectors = [{"index": i, "embedding": embedding(text)} for i, text in enumerate(request.body["input"])]
    request.whole(200, {"data": vectors[::-1], "usage": {"prompt_tokens": 1, "total_tokens": 1}})


def embedder(lab, answer=embed):
    return engine(lab, answer, models=[MODEL, "m"])


# The following functions write entries and texts as a node would, or as a liar might.

SALT = b"0123456789abcdef"


def addition(text, space="home", **fields):
    digest = hashlib.blake2b(SALT + text, digest_size=32).hexdigest()
    return {"space": space, "client": "", "digest": digest, "bytes": len(text), **fields}


def id_of(author, added):
    names = "".join(part + "\0" for part in (author, added["space"], added["client"], added["digest"]))
    return hashlib.blake2b(names.encode() + added["bytes"].to_bytes(4, "little"), digest_size=16).hexdigest()


def body(kind, value, after=None):
    return {"change": {kind: value}, "after": after or {}}


def append_entries(node, bodies, ahead_ms=0):
    """The node must be stopped."""
    result = run(BUILD / "memory/append_entries", node.directory, ahead_ms,
                 input="".join(json.dumps(one) + "\n" for one in bodies))
    expect(result.succeeds(), result.output)


def store_notes(node, notes):
    """Inserts (author, addition, text, vector or None) into the database of a stopped node."""
    database = sqlite3.connect(os.path.join(node.directory, "memory.db"))

    def cell(data):
        return data and database.execute("INSERT INTO cells (data) VALUES (?)", [data + bytes(-len(data) % 64)]).lastrowid
    with database:
        for author, added, text, vector in notes:
            database.execute(
                "INSERT INTO notes (id, space, author, client, digest, bytes, created_at, text_cell, model, vector_cell)"
                " VALUES (?, ?, ?, '', ?, ?, 0, ?, ?, ?)",
                [id_of(author, added), added["space"], author, added["digest"], added["bytes"], cell(SALT + text),
                 vector and MODEL, cell(vector)])
    database.close()
