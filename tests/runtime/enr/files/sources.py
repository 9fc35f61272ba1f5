# RUN
# CHECKS: 4
# SIMULATED
# NEEDS: enr:gateway
"""'enr file' on one node, with each kind of source."""
import hashlib
import json
import os
import pathlib
import resource
import shutil

from files.stores import (MB, Origin, await_holders, corrupt, hash_of, listed, make_file, refused, run, settings,
                          store_of)
from lab import check, expect, main, until
from lab.models import write_model

os.environ["no_proxy"] = "*"


def is_empty(node):
    expect(until(lambda: not store_of(node)), lambda: f"files are left: {store_of(node)}")


@check
def files_come_from_disk_and_from_ollama(lab):
    node = lab.found(settings(disk_mb=3))
    path, digest = make_file(lab, "a.gguf", MB + 1)
    added = json.loads(run(node, "add", path, "--json"))
    expect(added == {"name": "a.gguf", "sha256": digest, "size": MB + 1, "path": added["path"]}, added)
    expect(run(node, "get", "sha256:" + digest) == added["path"] and hash_of(added["path"]) == digest, "wrong copy")
    expect(hash_of(run(node, "get", "a.gguf", "-o", path + ".copy")) == digest, "wrong output file")
    run(node, "add", path)
    expect(node.log().count("file.added") == 1, "adding the same file again has changed something")
    await_holders(node, "a.gguf", 1)
    row = run(node, "list").splitlines()[1].split()
    expect(row[:6] == ["a.gguf", digest[:12], "1.0", "MiB", "1/3", "yes"], row)

    for damage in (lambda copy: corrupt(copy, [MB])), os.unlink:
        damage(added["path"])
        run(node, "add", path)
        expect(hash_of(added["path"]) == digest, "adding the file again has not repaired the copy")

    other, other_digest = make_file(lab, "b", 1000)
    store = pathlib.Path(lab.directory, "ollama")
    manifest = store / "manifests/registry.ollama.ai/library/tiny/1b"
    manifest.parent.mkdir(parents=True)
    manifest.write_text(json.dumps({"layers": [
        {"mediaType": "application/vnd.ollama.image.template", "digest": "sha256:" + digest},
        {"mediaType": "application/vnd.ollama.image.model", "digest": "sha256:" + other_digest}]}))
    (store / "blobs").mkdir()
    ollama = {"environment": {"OLLAMA_MODELS": str(store)}}
    shutil.copy(path, store / f"blobs/sha256-{other_digest}")
    refused(node, "is damaged", "add", "ollama:tiny:1b", **ollama)
    refused(node, "ollama pull tiny", "add", "ollama:tiny", **ollama)
    shutil.copy(other, store / f"blobs/sha256-{other_digest}")
    run(node, "add", "ollama:tiny:1b", **ollama)
    expect(listed(node, "tiny:1b")["sha256"] == other_digest, "wrong layer")

    refused(node, "another file is named a.gguf", "add", other, "--name", "a.gguf")
    refused(node, "a file's name", "add", other, "--name", "../x")
    refused(node, "not a regular file", "add", lab.directory)
    refused(node, "has no file", "get", "missing")
    run(node, "remove", "--purge", "a.gguf")
    run(node, "remove", "--purge", "sha256:" + other_digest)
    is_empty(node)


@check
def a_full_disk_leaves_no_partial_file(lab):
    node = lab.found(settings(disk_mb=3))
    large, small = make_file(lab, "large", 4 * MB)[0], make_file(lab, "small", 2 * MB)[0]
    limit = {"preexec_fn": lambda: resource.setrlimit(resource.RLIMIT_FSIZE, (MB, MB))}
    for source in large, Origin(lab, large).url + "/large":
        refused(node, "needs 4 MiB, and this node's disk budget has 3 MiB left", "add", source)
    liar, body = Origin(lab, large), b"\r\n" + bytes(4 * MB)
    for message, liar.raw in (
            ("more bytes", [b"HTTP/1.0 206 \r\nContent-Range: bytes 0-0/1\r\n" + body]),
            ("needs 4 MiB", [b"HTTP/1.0 200 \r\nContent-Length: 2\r\n\r\na"]),
            ("needs 4 MiB", [b"HTTP/1.0 200 \r\n" + body])):
        refused(node, message, "add", liar.url + "/large")
    for source in small, Origin(lab, small).url + "/small":
        refused(node, "File too large", "add", source, **limit)
    expect(not store_of(node) and not listed(node, "small"), store_of(node))


@check
def downloads_follow_redirects_and_resume(lab):
    node = lab.found()
    path, digest = make_file(lab, "m.gguf", MB)
    hub, mirror = Origin(lab, path), Origin(lab, path)
    hub.mirror, hub.promised = mirror, "0" * 64
    anonymous = {"environment": {"HF_ENDPOINT": hub.url, "HF_TOKEN": ""}}
    known = {"environment": {"HF_ENDPOINT": hub.url + "/", "HF_TOKEN": "secret"}}
    refused(node, "set HF_TOKEN", "add", "hf:o/r/m.gguf", **anonymous)
    refused(node, "is damaged", "add", "hf:o/r/m.gguf", **known)
    forged = hashlib.sha256(b"a").hexdigest()
    mirror.raw = [f'HTTP/1.0 200 \r\nX-Linked-ETag: "{forged}"\r\n\r\na'.encode()]
    refused(node, "is damaged", "add", "hf:o/r/m.gguf", **known)
    is_empty(node)

    hub.promised, mirror.sent, mirror.cuts = digest, 0, [1000, 300_000, -404]
    refused(node, "HTTP status 404", "add", "hf:o/r@v1/q/m.gguf", **known)
    for _ in range(2):
        run(node, "add", "hf:o/r@v1/q/m.gguf", **known)
    expect(listed(node, "m.gguf")["sha256"] == digest and mirror.sent == MB, f"{mirror.sent} bytes were sent")
    expect(hub.requests[-1] == ("/o/r/resolve/v1/q/m.gguf", "Bearer secret"), hub.requests)
    expect(not any(token for _, token in mirror.requests), "another server has got the token")

    # The file changes between two attempts.
    url, mirror.cuts = mirror.url + "/new?key=secret", [1000, -404]
    refused(node, "/new#", "add", url)
    (mirror.path, digest), mirror.tag = make_file(lab, "new", MB), '"2"'
    run(node, "add", url)
    file = listed(node, "new")
    expect(file["sha256"] == digest and "secret" not in file["source"], file)
    expect(len(store_of(node)) == 4 and os.stat(file["path"]).st_mode & 0o777 == 0o444, store_of(node))

    # The server ignores If-Range. Then it also sends ranges with the status 200, as ModelScope does.
    url, mirror.cuts, mirror.ignores_if_range = mirror.url + "/newer", [1000, -404], True
    refused(node, "HTTP status 404", "add", url)
    (mirror.path, digest), mirror.tag = make_file(lab, "newer", MB), '"3"'
    expect(digest in run(node, "add", url), "two versions were joined")
    mirror.cuts, mirror.range_status = [1000], 200
    expect(digest in run(node, "add", mirror.url + "/range"), "a range was taken for the whole file")


@check
def an_apply_publishes_neither_a_secret_nor_a_file_that_is_no_model(lab):
    node, desired = lab.found(), pathlib.Path(lab.directory, "fleet.json")
    origin = Origin(lab, make_file(lab, "m.gguf", 1000)[0])
    url = origin.url.replace("//", "//user:hunter2@") + "/m.gguf?key=hunter2"
    desired.write_text(json.dumps({"models": [{"name": "m", "file": url}]}))
    output = node.enr("apply", desired).output
    expect("not a usable GGUF" in output and "hunter2" not in output, output)
    expect(not listed(node, "m.gguf"), "the download has been added")

    write_model(origin.path)
    expect(node.enr("apply", desired).returncode == 0, "the model is refused")
    expect(not json.loads(node.enr("apply", "--dry-run", desired, "--json").stdout)["changed"],
           "the source is not recognized")
    for path in pathlib.Path(node.directory).rglob("*"):
        expect(not path.is_file() or b"hunter2" not in path.read_bytes(), f"{path} has the secret")


main()
