"""Builds, deploys and runs Spirits on the nodes of a Lab."""
import json
import os
import pathlib
import re
import shutil
import threading

from lab import commands, expect, until
from lab.nodes import FIXTURE_ENR
from spirits.worker import HOST_CALLS

EXAMPLES = pathlib.Path(os.environ["srcdir"], "docs/examples")


def project(lab, name, code, manifest=""):
    """`code` is a module with the entry `run`, or the body of a DOL function of `input`."""
    directory = pathlib.Path(lab.directory, name)
    directory.mkdir(exist_ok=True)
    source, entry = ("main.wasm", "run") if isinstance(code, bytes) else ("main.dol", "main.handle")
    if isinstance(code, str):
        uses = "".join(f"use enr.spirit.{call[0]}\n" for call in HOST_CALLS if re.search(rf"\b{call[0]}\(", code))
        code = (code if code.startswith("module") else f"module main\n{uses}fun handle(input: String) -> String {{\n{code}\n}}\n").encode()
    (directory / source).write_bytes(code)
    (directory / "spirit.toml").write_text(f'name = "{name}"\nversion = "1"\nsource = "{source}"\nentry = "{entry}"\n{manifest}\n')
    return str(directory)


def example(lab, path, origin=None):
    """Copies an example, and makes it use `origin` for every host."""
    directory = shutil.copytree(EXAMPLES / path, pathlib.Path(lab.directory, path), copy_function=shutil.copyfile)
    directory.chmod(0o700)
    for file in directory.iterdir() if origin else ():
        file.write_text(re.sub(r"(?m)^schedule.*", "", re.sub(r"https://[\w.]+", origin, file.read_text())))
    return str(directory)


def succeeds(result):
    expect(result.returncode == 0, result.output)
    return result


def build(directory, lock=threading.Lock()):
    """Builds one at a time, so that the nodes of other checks are not starved."""
    with lock:
        succeeds(commands.run(FIXTURE_ENR, "spirit", "build", directory, "--output", directory + ".spirit"))
    return directory + ".spirit"


def deploy(node, directory):
    succeeds(node.enr("spirit", "deploy", build(directory)))


def await_spirits(node, *names):
    def ready():
        return [spirit["name"] for spirit in node.status()["spirits"] if not spirit["problem"]]
    expect(until(lambda: ready() == sorted(names)), lambda: str(node.status()["spirits"]))


def flat(record):
    return {**record, **record["receipt"], **record["receipt"]["outcome"]}


def run(node, name, text="", query=""):
    """Repeats a run that was refused for another reason than its budget, because on a busy machine,
    any node may be suspected for a moment."""
    def attempt():
        status, body, _ = node.request("POST", f"/v1/spirits/run?name={name}&{query}", text.encode(), seconds=200)
        expect(status == 200, body.decode())
        record = flat(json.loads(body))
        return (record["ending"] != "Refused" or "budget" in record["error"]) and record
    return expect(until(attempt), f"{name} is always refused")


def runs(node, name):
    return [flat(record) for record in json.loads(node.request("GET", f"/v1/spirits/runs?name={name}")[1])["runs"]]


def has(record, **fields):
    """A string field must contain the given string, and any other field must be equal."""
    expect(all(value in record[key] if isinstance(value, str) else value == record[key] for key, value in fields.items()),
           f"expected {fields} in {record}")
    return record
