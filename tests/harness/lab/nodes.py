"""Real nodes, which are created as a user creates them: with `enr init` and invitations."""
import concurrent.futures
import http.client
import json
import os
import pathlib
import re
import resource
import subprocess
import tempfile

from . import unix_http
from .conditions import TIMEOUT_S, Failure, expect, until

ENR = os.environ.get("ENR", "enr")
BUILD = pathlib.Path(os.environ.get("builddir", "."), "tests/runtime/enr")  # has the test programs
SANITIZED = bool(os.environ.get("DOLC_TEST_SANITIZED"))
FIRST_PORT = int(os.environ.get("DOLC_TEST_PORT", "24000"))
free_ports = list(range(FIRST_PORT, FIRST_PORT + 100))


def exchange(connection, method, path, body, headers):
    try:
        connection.request(method, path, body, headers or {})
        response = connection.getresponse()
        return response.status, response.read(), response.headers
    finally:
        connection.close()


def request(port, method, path, body=None, headers=None, seconds=20, host="127.0.0.1"):
    """Sends an HTTP request over TCP. Returns the response's status, body and headers."""
    connection = http.client.HTTPConnection(host, port, timeout=seconds)
    return exchange(connection, method, path, body, headers)


def enr(*arguments):
    """Runs a command. The result's `output` is its stdout followed by its stderr."""
    result = subprocess.run([ENR, *arguments], capture_output=True, text=True, errors="replace",
                            stdin=subprocess.DEVNULL, timeout=2 * TIMEOUT_S)
    result.output = (result.stdout + result.stderr).strip()
    return result


class Node:
    """A data directory, and the process that runs in it. `id` is set by the first start."""
    command = "node"

    def __init__(self, lab):
        self.port, self.http = lab.port(), lab.port()
        self.directory = os.path.join(lab.directory, f"n{len(lab.nodes) + 1}")
        self.config = os.path.join(self.directory, "enr.toml")
        self.process = self.id = self.joined = None
        self.program = ENR
        lab.nodes.append(self)

    def options(self):
        """Returns the options with which `enr init` or `enr join` creates this node."""
        return ["--data-dir", self.directory, "--address", f"127.0.0.1:{self.port}",
                "--http", f"127.0.0.1:{self.http}"]

    def enr(self, *arguments):
        return enr(*arguments, "--config", self.config)

    def read(self, name):
        return pathlib.Path(self.directory, name).read_bytes()

    def write(self, name, content, mode="w"):
        with open(os.path.join(self.directory, name), mode,
                  opener=lambda path, flags: os.open(path, flags, 0o600)) as file:
            file.write(content)

    def start(self, wait=True, max_files=None, environment=None):
        """Starts the node and waits until it responds or exits. Returns whether it is running."""
        with open(self.directory + ".log", "ab") as log:
            self.process = subprocess.Popen([self.program, self.command, "--config", self.config],
                                            env={**os.environ, **(environment or {})},
                                            stdin=subprocess.DEVNULL, stdout=log, stderr=log)
        if wait:
            self.await_start()
        if max_files and self.runs():
            resource.prlimit(self.process.pid, resource.RLIMIT_NOFILE, (max_files, max_files))
        return self.runs()

    def await_start(self):
        expect(until(lambda: not self.runs() or self.status()), "a node does not respond")
        if self.runs():
            self.id = self.status()["id"]

    def runs(self):
        return self.process is not None and self.process.poll() is None

    def stop(self):
        if self.runs():
            self.process.terminate()
            try:
                self.process.wait(TIMEOUT_S)
            except subprocess.TimeoutExpired:
                self.kill()
                raise Failure("a node does not exit after SIGTERM") from None

    def kill(self):
        self.process.kill()
        self.process.wait()

    def log(self):
        path = pathlib.Path(self.directory + ".log")
        return path.read_text(errors="replace") if path.exists() else ""

    def request(self, method, path, body=None, headers=None, seconds=20):
        """Sends an HTTP request to enr.sock. Returns the response's status, body and headers."""
        return exchange(unix_http.Connection(self.directory, seconds), method, path, body, headers)

    def status(self, seconds=20):
        code, body, _ = self.request("GET", "/v1/status", seconds=seconds)
        return json.loads(body) if code == 200 else None

    def state(self):
        """Returns the state of the node's core, a NodeStatus of specs/node/status.dol."""
        return self.status()["node"]

    def peer(self, node_id):
        return next((peer for peer in self.status()["peers"] if peer["id"] == node_id), None)

    def accepts(self, other):
        """Returns whether `other` is a live member that this node is connected to."""
        peer = self.peer(other.id)
        return bool(peer and not peer["revoked"] and peer["connected"] and peer["state"] == "Alive")

    def metric(self, name, *labels):
        """Returns the sum of those series of enr_NAME whose labels contain all of `labels`."""
        text = self.request("GET", "/metrics")[1].decode()
        expect(f"# TYPE enr_{name} " in text, f"there is no metric enr_{name}")
        series = re.findall(rf"^enr_{name}(\{{.*\}})? (\S+)$", text, re.M)
        return sum(float(value) for found, value in series if all(one in found for one in labels))

    def post(self, path, body=""):
        return json.loads(self.request("POST", path, body)[1])

    def pay(self, payee_id, amount=5):
        """Pays without a price check. Returns the status, such as "paid", or an error code."""
        response = self.post("/v1/payments", f"{payee_id} {amount}\n")
        return response.get("status") or response["error"]["code"]

    def buy(self, seller_id):
        """Pays for work, as `enr pay` does. Returns the status, or the reason of a refusal."""
        response = self.post(f"/v1/pay?to={seller_id}&amount=1")
        return response.get("reason") or response.get("status")

    def let_run(self, seconds):
        """Waits until the node's own clock has advanced, so that its timers have run. Use it only
        to show that something does not happen."""
        end_ms = self.status()["up_ms"] + 1000 * seconds
        expect(until(lambda: self.status()["up_ms"] > end_ms), "a node has stopped responding")

    def balances(self):
        return {owner: credits["amount"] for owner, credits in self.state()["balances"].items()}

    def megabytes(self):
        """Returns the peak resident memory of the process."""
        text = pathlib.Path(f"/proc/{self.process.pid}/status").read_text()
        return int(re.search(r"VmHWM:\s+(\d+)", text).group(1)) // 1024

    def invite(self, *options):
        """Returns the address and the token of a new invitation."""
        result = self.enr("invite", *options)
        found = re.search(r"enr join (\S+) (\S+)", result.stdout)
        return expect(found, "enr invite: " + result.output).groups()

    def rekey(self):
        """Replaces the node's key, and waits until the node responds again."""
        result = self.enr("rekey")
        expect(result.returncode == 0, "enr rekey: " + result.output)
        expect(until(self.status), "the node does not respond after enr rekey")


class Lab:
    """The nodes and other resources of one check. The functions in `cleanups` run at its end."""

    def __init__(self):
        self.directory = tempfile.mkdtemp(prefix="enr-lab-")
        self.nodes, self.cleanups, self.ports = [], [], []

    def port(self):
        """Returns a port that no other check of this script uses."""
        self.ports.append(port := expect(free_ports, "the script uses all of its 100 ports").pop(0))
        return port

    def spawn(self, *command, **options):
        """Runs another program until the end of the check. The result's `output()` returns what it
        has printed so far."""
        descriptor, path = tempfile.mkstemp(dir=self.directory)
        with open(descriptor, "ab") as log:
            process = subprocess.Popen(command, stdout=log, stderr=log, **options)
        process.output = pathlib.Path(path).read_bytes
        self.cleanups += [process.wait, process.kill]
        return process

    def found(self, settings="", start=True, options=()):
        """Creates a network. `settings` is appended to the founder's enr.toml."""
        node = Node(self)
        result = enr("init", *node.options(), *options)
        expect(result.returncode == 0, "enr init: " + result.output)
        node.write("enr.toml", settings, "a")
        if start:
            expect(node.start(), "the founder does not start")
        return node

    def join(self, inviter, settings="", start=True, options=(), rights=(), invitation=None):
        """Joins a new node; `rights` are options of `enr invite`. A failed join does not fail the
        check: the node's `joined` is the result of `enr join`."""
        node = Node(self)
        invitation = invitation or inviter.invite(*rights)
        node.joined = enr("join", *invitation, *node.options(), "--no-start", *options)
        if node.joined.returncode == 0:
            node.write("enr.toml", settings, "a")
            if start:
                node.start()
        return node

    def member(self, inviter, settings="", **options):
        """Like join(), but fails the check unless the node joins and starts."""
        node = self.join(inviter, settings, **options)
        expect(node.runs(), "a new node does not run; enr join: " + node.joined.output)
        return node

    def network(self, count=3, settings=""):
        """Returns a founder and the nodes that it has invited. The first three nodes are the
        voters, and the founder has paid 1,000 credits to each other node."""
        nodes = [self.found(settings)]
        nodes += [self.member(nodes[0], settings) for _ in range(min(count, 3) - 1)]
        voters = sorted(node.id for node in nodes)
        expect(until(lambda: all(sorted(node.state()["voters"]) == voters for node in nodes)),
               "the first nodes do not become voters")
        nodes += [self.member(nodes[0], settings) for _ in range(count - 3)]
        expect(until(lambda: all(a.accepts(b) for a in nodes for b in nodes)),
               "the nodes do not all connect")
        for node in nodes[1:]:
            expect(until(lambda: nodes[0].pay(node.id, 1000) == "paid"), "the founder cannot pay")
        expect(until(lambda: all(len(node.balances()) == count for node in nodes[:3])),
               "the payments do not reach all voters")
        # The founder hands over to the best voter, which among equals has the lowest id. A check
        # must not begin before that, or it would address the former leader.
        until(lambda: all(node.state()["nexus"] == voters[0] for node in nodes), 15)
        return nodes

    def close(self):
        """Stops all nodes. Fails if a node has crashed or a sanitizer has reported an error."""
        for cleanup in reversed(self.cleanups):
            cleanup()
        with concurrent.futures.ThreadPoolExecutor(len(self.nodes) or 1) as pool:
            list(pool.map(Node.stop, self.nodes))
        free_ports.extend(self.ports)
        for node in self.nodes:
            # A check may send SIGKILL, or SIGTERM before the node handles that signal.
            code = node.process.returncode if node.process else 0
            expect(code >= 0 or code in (-9, -15), f"a node was terminated by signal {-code}")
            expect(not re.search("Sanitizer|runtime error:", node.log()), "a sanitizer has failed")


def leader(nodes):
    """Waits until one of the nodes is the Raft leader, and returns that node."""
    found = until(lambda: next((n for n in nodes if n.runs() and n.status()["is_leader"]), None))
    return expect(found, "there is no leader")
