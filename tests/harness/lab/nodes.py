"""Real nodes, which are created as a user creates them: with `enr init` and invitations."""
import concurrent.futures
import http.client
import json
import os
import pathlib
import re
import resource
import tempfile

from . import unix_http
from .commands import Process, run, stop
from .conditions import TIMEOUT_S, expect, skip, until
from .kernel import SIMULATED
from .keys import provide_keys, shuffled_keys
from .machines import RealMachine, SimulatedMachine

ENR = os.environ.get("ENR", "enr")
BUILD = pathlib.Path(os.environ.get("builddir", "."), "tests/runtime/enr")  # has the test programs
# An enr that only builds fixtures, with the dolc beside it. .ci/run names its optimized one.
FIXTURE_ENR = os.environ.get("ENR_TEST_FIXTURE_BUILDER", ENR)
SANITIZED = bool(os.environ.get("DOLC_TEST_SANITIZED"))
PORTABLE = bool(os.environ.get("DOLC_TEST_PORTABLE"))
FIRST_PORT = int(os.environ.get("DOLC_TEST_PORT", "24000"))
free_ports = list(range(FIRST_PORT, FIRST_PORT + 100))


def needs_linux():
    """Skips a check that a build with --enable-portable-os cannot pass, because it isolates nothing."""
    if PORTABLE:
        skip("the build has only the portable code")


def without_isolation(settings):
    """Lets a node run services and jobs where there is no sandbox: with the portable code, or in a simulation."""
    return re.sub(r"(?ms)^\[\[(?:services|jobs)\]\]\n(?!(?:(?!^\[).)*^isolate)", r"\g<0>isolate = false\n", settings)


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


# A test may name a command by its last word: "pay" runs `enr credits pay`.
GROUPS = {name: group for group, name in re.findall(r'^COMMAND\("(\w+)", (\w+),', pathlib.Path(
    __file__).parents[3].joinpath("runtime/enr/cli/commands.def").read_text(), re.M)}


def enr(*arguments, machine=None, **options):
    """Runs a command, and returns a commands.Result."""
    group = [GROUPS[arguments[0]]] if arguments and arguments[0] in GROUPS else []
    return (machine.run if machine else run)(ENR, *group, *arguments, **options)


class Node:
    """A data directory, and the process that runs in it. `id` is set by the first start.

    On a machine, a node has the default directory and addresses, as it does for a user."""

    def __init__(self, lab, machine=None):
        self.machine = machine or (lab.machine() if lab.on_machines else None)
        if self.machine:
            self.port, self.http = 7946, 7947
            self.directory = str(self.machine.home / ".enr")
        else:
            self.port, self.http = lab.port(), lab.port()
            self.directory = os.path.join(lab.directory, f"n{len(lab.nodes) + 1}")
        self.config = os.path.join(self.directory, "enr.toml")
        self.process = self.id = self.joined = None
        self.program = ENR
        lab.nodes.append(self)

    def options(self):
        """Returns the options with which `enr init` or `enr join` creates this node."""
        if self.machine:
            return []
        return ["--data-dir", self.directory, "--address", f"127.0.0.1:{self.port}",
                "--http", f"127.0.0.1:{self.http}"]

    def config_option(self):
        return [] if self.machine else ["--config", self.config]

    def enr(self, *arguments, **options):
        return enr(*arguments, *self.config_option(), machine=self.machine, **options)

    def json(self, *arguments):
        """Returns what a command prints with --json, or None if it fails."""
        result = self.enr(*arguments, "--json")
        return json.loads(result.stdout) if result.succeeds() else None

    def path(self, name):
        return pathlib.Path(self.directory, name)

    def read(self, name):
        return self.path(name).read_bytes()

    def set_gossip(self, name, value):
        """Sets a key of the table [gossip] in enr.toml."""
        text = re.sub(rf"(?m)^{name} =.*\n", "", self.read("enr.toml").decode())
        table = "\n[gossip]\n"
        self.write("enr.toml", text.replace(table, f"{table}{name} = {json.dumps(value)}\n"))

    def write(self, name, content, mode="w"):
        if (PORTABLE or SIMULATED) and name == "enr.toml" and isinstance(content, str):
            content = without_isolation(content)
        with open(os.path.join(self.directory, name), mode,
                  opener=lambda path, flags: os.open(path, flags, 0o600)) as file:
            file.write(content)

    def start(self, wait=True, max_files=None, environment=None, command=None):
        """Starts the node and waits until it responds or exits. Returns whether it is running.
        `command` replaces `enr node`."""
        command = command or [self.program, "node", *self.config_option()]
        if self.machine:
            command = self.machine.command(*command)
        self.process = Process(command, self.directory + ".log", environment)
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
            stop(self.process)

    def kill(self):
        self.process.kill()
        self.process.wait()

    def log(self):
        path = pathlib.Path(self.directory + ".log")
        return path.read_text(errors="replace") if path.exists() else ""

    def has_logged(self, event):
        return f" {event}: " in self.log()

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

    def sees(self, other):
        """Returns whether this node considers `other` alive."""
        return (self.peer(other.id) or {}).get("state") == "Alive"

    def is_leader(self):
        return self.status()["is_leader"]

    def is_voter(self):
        return self.status()["is_voter"]

    def has_voters(self, count):
        """Returns whether the region has `count` voters, and no longer needs its previous ones."""
        status = self.status()
        return len(status["node"]["voters"]) == count and not status["is_changing_voters"]

    def has_finding(self, code):
        return any(finding["code"] == code for finding in self.status()["findings"])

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
        """Pays for work, as `enr credits pay` does. Returns the status, or the reason of a refusal."""
        response = self.post(f"/v1/pay?to={seller_id}&amount=1")
        return response.get("reason") or response.get("status")

    def pays(self, payee, amount=1):
        """Returns whether `enr credits pay` succeeds."""
        return self.enr("pay", payee.id, amount).succeeds()

    def credits(self, owner):
        """Returns a linearizable balance in the ledger of this node's region, or None."""
        return (self.json("balance") or {}).get("balances", {}).get(owner.id, {}).get("total")

    def let_run(self, seconds):
        """Waits until the node's own clock has advanced, so that its timers have run. Use it only
        to show that something does not happen."""
        end_ms = self.status()["up_ms"] + 1000 * seconds
        expect(until(lambda: self.status()["up_ms"] > end_ms, seconds + TIMEOUT_S),
               "a node has stopped responding")

    def balances(self):
        return {owner: credits["amount"] for owner, credits in self.state()["balances"].items()}

    def megabytes(self):
        """Returns the peak resident memory of the process."""
        # The simulated kernel hides the file under its usual path.
        text = pathlib.Path(f"//proc/{self.process.pid}/status").read_text()
        return int(re.search(r"VmHWM:\s+(\d+)", text).group(1)) // 1024

    def invite(self, *options):
        """Returns the address and the token of a new invitation."""
        result = self.enr("invite", "--token", *options)
        found = re.search(r"enr join (\S+) (\S+)", result.stdout)
        return expect(found, "enr invite: " + result.output).groups()

    def rekey(self):
        """Replaces the node's key, and waits until the node responds again."""
        result = self.enr("rekey")
        expect(result.returncode == 0, "enr admin rekey: " + result.output)
        expect(until(self.status), "the node does not respond after enr admin rekey")


class Lab:
    """The nodes and other resources of one check. The functions in `cleanups` run at its end.

    With `on_machines`, each node gets a new machine, unless it is given one."""

    def __init__(self, on_machines=False):
        self.directory = tempfile.mkdtemp(prefix="enr-lab-")
        self.nodes, self.cleanups, self.ports = [], [], []
        self.on_machines, self.machines, self.switch = on_machines, [], None
        self.unused_keys = shuffled_keys()

    def path(self, name):
        return pathlib.Path(self.directory, name)

    def verify(self, name, condition):
        """Reports one check of a scenario."""
        expect(condition, name)
        print("ok", name, flush=True)

    def require(self, name, condition):
        """Like verify(), for a step that only prepares a check. Returns `condition`."""
        return expect(condition, "setup: " + name)

    def spawn(self, *command, **options):
        """Starts a commands.Process, which is stopped at the end."""
        process = Process(command, self.path(f"output{len(self.cleanups)}"), **options)
        self.cleanups.append(process.stop)
        return process

    def machine(self, plugged=True):
        """Creates a machine. Machine N has the address 10.0.0.N on this lab's switch."""
        if not self.switch and not SIMULATED:
            self.switch = RealMachine(self, 0)
            self.switch.configure("ip link add switch type bridge; ip link set switch up")
        machine = (SimulatedMachine if SIMULATED else RealMachine)(self, len(self.machines) + 1)
        self.machines.append(machine)
        if plugged:
            machine.plug()
        return machine

    def set_hosts(self, addresses):
        """Replaces /etc/hosts, by a mount that only a scenario on machines keeps private."""
        assert self.on_machines
        hosts, entries = self.path("hosts"), {"localhost": "127.0.0.1", **addresses}.items()
        hosts.write_text("".join(f"{address} {name}\n" for name, address in entries))
        if not run("mount", "--bind", hosts, "/etc/hosts").succeeds():
            skip("cannot replace /etc/hosts")

    def port(self):
        """Returns a port that no other check of this script uses."""
        self.ports.append(port := expect(free_ports, "the script uses all of its 100 ports").pop(0))
        return port

    def found(self, settings="", start=True, options=(), machine=None):
        """Creates a network. `settings` is appended to the founder's enr.toml."""
        node = Node(self, machine)
        provide_keys(node, self.unused_keys, "node.key", "root.key")
        result = enr("init", *node.options(), *options, machine=node.machine)
        expect(result.returncode == 0, "enr init: " + result.output)
        node.write("enr.toml", settings, "a")
        if start:
            expect(node.start(), "the founder does not start")
        return node

    def join(self, inviter, settings="", start=True, options=(), rights=(), invitation=None,
             machine=None):
        """Joins a new node; `rights` are options of `enr invite`. A failed join does not fail the
        check: the node's `joined` is the result of `enr join`."""
        node = Node(self, machine)
        provide_keys(node, self.unused_keys, "node.key")
        invitation = invitation or inviter.invite(*rights)
        node.joined = enr("join", *invitation, *node.options(), "--no-start", *options,
                          machine=node.machine)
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

    def network(self, count=3, settings="", machines=None, rights=()):
        """Returns a founder and the nodes that it has invited. The first three nodes are the
        voters, but of two only the founder is. It has paid 1,000 credits to each other node."""
        machines = machines or [None] * count
        nodes = [self.found(settings, machine=machines[0])]
        nodes += [self.member(nodes[0], settings, machine=one, rights=rights) for one in machines[1:3]]
        voters = sorted(node.id for node in nodes) if count > 2 else [nodes[0].id]
        expect(until(lambda: all(sorted(node.state()["voters"]) == voters
                                 and node.has_voters(len(voters)) for node in nodes)),
               "the first nodes do not become voters")
        nodes += [self.member(nodes[0], settings, machine=one, rights=rights) for one in machines[3:]]
        expect(until(lambda: all(a.accepts(b) for a in nodes for b in nodes)),
               "the nodes do not all connect")
        for node in nodes[1:]:
            expect(until(lambda: nodes[0].pay(node.id, 1000) == "paid"), "the founder cannot pay")
        expect(until(lambda: all(len(node.balances()) == count for node in nodes[:len(voters)])),
               "the payments do not reach all voters")
        # The founder hands over to the best voter, which among equals has the lowest id. A check
        # must not begin before that, or it would address the former leader.
        until(lambda: all(node.state()["nexus"] == voters[0] for node in nodes), 15)
        return nodes

    def up(self, count, *options):
        """Runs `enr dev up` to its end, and returns its nodes, which are stopped."""
        nodes = [Node(self) for _ in range(count)]  # their ports are consecutive, as in `enr dev up`
        result = enr("up", "--nodes", count, "--port", nodes[0].port, "--quiet", "--keep", *options,
                     environment={"TMPDIR": self.directory})
        expect(result.succeeds(), "enr dev up: " + result.output)
        kept = result.find("^Data directories kept in (.*)")
        for number, node in enumerate(nodes, 1):
            os.rename(f"{kept}/node{number}", node.directory)
        return nodes

    def close(self):
        """Stops all nodes. Fails if a node has crashed or a sanitizer has reported an error."""
        for cleanup in reversed(self.cleanups):
            cleanup()
        with concurrent.futures.ThreadPoolExecutor(len(self.nodes) or 1) as pool:
            list(pool.map(Node.stop, self.nodes))
        free_ports.extend(self.ports)
        for machine in filter(None, [*self.machines, self.switch]):
            machine.remove()
        for node in self.nodes:
            # A check may send SIGKILL, or SIGTERM before the node handles that signal.
            code = node.process.returncode if node.process else 0
            expect(code >= 0 or code in (-9, -15), f"a node was terminated by signal {-code}")
            expect(not re.search("Sanitizer|runtime error:", node.log()), "a sanitizer has failed")


def pay_each_other(first, second):
    """Returns whether each node comes to pay the other. A payment needs a leader, a path to it, and
    a payee that the payer considers alive."""
    return until(lambda: first.pays(second, 100)) and until(lambda: second.pays(first))


def leader(nodes):
    """Waits until one of the nodes is the Raft leader, and returns that node."""
    found = until(lambda: next((n for n in nodes if n.runs() and n.status()["is_leader"]), None))
    return expect(found, "there is no leader")
