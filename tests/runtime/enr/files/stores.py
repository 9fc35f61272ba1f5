"""Helpers for the checks of files: contents, an origin server, and the nodes' stores."""
import hashlib
import http.server
import json
import os
import pathlib
import random
import re
import subprocess
import threading

from lab import ENR, TIMEOUT_S, expect, until

MB = 1 << 20


def settings(**values):
    """Returns the tables [files] and [budget] with these values."""
    tables = {"files": ("grace_s", "repair_kb_per_s"), "budget": ("disk_mb", "bandwidth_kb_per_s")}
    return "".join(f"\n[{table}]\n" + "".join(f"{key} = {values[key]}\n" for key in keys if key in values)
                   for table, keys in tables.items())


def make_file(lab, name, size):
    """Writes pseudorandom bytes. Returns the path and their SHA-256 hash."""
    path, source, digest = os.path.join(lab.directory, name), random.Random(name), hashlib.sha256()
    with open(path, "wb") as file:
        for start in range(0, size, 16 * MB):
            block = source.randbytes(min(16 * MB, size - start))
            digest.update(block)
            file.write(block)
    return path, digest.hexdigest()


def hash_of(path):
    with open(path, "rb") as file:
        return hashlib.file_digest(file, "sha256").hexdigest()


def start_command(node, *arguments, environment=None, **options):
    return subprocess.Popen([ENR, "file", *arguments, "--config", node.config], text=True,
                            env={**os.environ, "no_proxy": "*", **(environment or {})}, stdin=subprocess.DEVNULL,
                            stdout=subprocess.PIPE, stderr=subprocess.PIPE, **options)


def output_of(process):
    """Waits for a command that must succeed."""
    out, err = process.communicate(timeout=2 * TIMEOUT_S)
    expect(process.returncode == 0, f"{process.args}: {err}")
    return out.strip()


def run(node, *arguments, **options):
    return output_of(start_command(node, *arguments, **options))


def refused(node, message, *arguments, **options):
    process = start_command(node, *arguments, **options)
    out, err = process.communicate(timeout=2 * TIMEOUT_S)
    expect(process.returncode == 2 and message in err and not out, f"{arguments}: {process.returncode}, {out}{err}")


def listed(node, name):
    files = json.loads(node.request("GET", "/v1/files")[1])["files"]
    return next((file for file in files if file["name"] == name), None)


def await_file(node, name, condition, what):
    """Waits until the node's status of a file satisfies the condition."""
    expect(until(lambda: condition(listed(node, name))), lambda: f"{what}: {listed(node, name)}")


def await_holders(node, name, count):
    await_file(node, name, lambda file: len(file["holders"]) == count, f"expected {count} holders")


def store_of(node):
    return sorted(path.name for path in pathlib.Path(node.directory, "files").glob("*"))


def corrupt(path, offsets):
    os.chmod(path, 0o644)
    with open(path, "r+b") as file:
        for offset in offsets:
            file.seek(offset)
            byte = file.read(1)[0]
            file.seek(offset)
            file.write(bytes([byte ^ 1]))


class Origin(http.server.ThreadingHTTPServer):
    """Serves one file at every path. It redirects Hugging Face's paths to `mirror`, and while `cuts`
    has elements, it breaks a response after that many bytes or sends the status -N."""

    def __init__(self, lab, path):
        super().__init__(("127.0.0.1", lab.port()), Handler)
        self.url, self.path = f"http://127.0.0.1:{self.server_port}", path
        self.sent, self.requests, self.cuts, self.tag = 0, [], [], '"1"'
        self.mirror = self.promised = None
        self.range_status, self.ignores_if_range = 206, False
        self.raw = []  # whole responses, which are sent first
        threading.Thread(target=self.serve_forever, daemon=True).start()
        lab.cleanups += [self.server_close, self.shutdown]

    def handle_error(self, request, address):
        """A client that has no room for the file closes the connection."""


class Handler(http.server.BaseHTTPRequestHandler):
    def log_message(self, *arguments):
        pass

    def begin(self, status, headers):
        self.send_response(status)
        for header in headers.items():
            self.send_header(*header)
        self.end_headers()

    def do_GET(self):
        origin, size = self.server, os.path.getsize(self.server.path)
        origin.requests.append((self.path, self.headers["Authorization"]))
        if "/resolve/" in self.path:
            return self.begin(302 if self.headers["Authorization"] else 401,
                              {"Location": origin.mirror.url + "/blob", "X-Linked-ETag": f'"{origin.promised}"'})
        if origin.raw:
            return self.wfile.write(origin.raw.pop(0))
        cut = origin.cuts.pop(0) if origin.cuts else size
        if cut < 0:
            return self.begin(-cut, {})
        asked = re.fullmatch(r"bytes=(\d+)-", self.headers["Range"] or "")
        first = int(asked[1]) if asked and (origin.ignores_if_range or self.headers["If-Range"] == origin.tag) else 0
        self.begin(origin.range_status if first else 200,
                   {"ETag": origin.tag, "Content-Length": size - first,
                    **({"Content-Range": f"bytes {first}-{size - 1}/{size}"} if first else {})})
        with open(origin.path, "rb") as file:
            count = min(cut, size - first)
            origin.sent += count
            self.connection.sendfile(file, first, count)
