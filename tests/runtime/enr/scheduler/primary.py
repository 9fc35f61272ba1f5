# RUN
# CHECKS: 4
# LONG
# WAITS: the nodes run nvidia-smi and measure real memory
# NEEDS: enr:node
"""Primaries, change requests, GPUs and budgets with real nodes and real processes."""
import http.server
import json
import os
import pathlib
import signal
import threading

from lab import check, expect, main, request, until

# Ignores SIGTERM, and leaves its role in a file that is named after its process id.
STUB = 'trap "" TERM; echo "$ENR_ROLE ${ENR_FENCING_TOKEN:-0}" >"$0/tmp"; mv "$0/tmp" "$0/$$"; exec sleep 600'
POLITE_STUB = STUB.replace('trap "" TERM; ', "")


def add_service(node, name, port, script=POLITE_STUB, **settings):
    directory = pathlib.Path(f"{node.directory}.{name}")
    directory.mkdir()
    settings = {"name": name, "command": ["sh", "-c", script, str(directory)], "port": port,
                "isolate": False, **settings}
    lines = [f"{key} = {json.dumps(value)}\n" for key, value in settings.items()]
    node.write("enr.toml", "\n[[services]]\n" + "".join(lines), "a")


def runs(pid):
    try:
        return pathlib.Path(f"/proc/{pid}/stat").read_text().rsplit(") ")[-1][0] != "Z"
    except OSError:
        return False


def process(node, name):
    """Returns the process id, the role and the token of a running service, or None."""
    for file in pathlib.Path(f"{node.directory}.{name}").glob("[0-9]*"):
        if runs(file.name):
            role, token = file.read_text().split()
            return int(file.name), role, int(token)
    return None


def primary(nodes, name, after=0):
    """Waits for a primary whose token exceeds `after`. Returns its node, process id and token."""
    def find():
        found = [(node, one) for node in nodes if (one := process(node, name))]
        found = [(node, one[0], one[2]) for node, one in found if one[1] == "primary"]
        expect(sum(runs(one[1]) for one in found) <= 1, "two primaries run at once")
        return next((one for one in found if one[2] > after), None)
    return expect(until(find), f"{name} gets no primary")


def listed(node, name):
    services = json.loads(node.enr("service", "list", "--json").stdout)["services"]
    return next(service for service in services if service["name"] == name)


def start_network(lab, configure, count, environment=lambda node: {}):
    """Node K has the address 127.0.0.K, so that the addresses of its services differ too."""
    nodes = []
    for _ in range(count):
        own = ["--address", f"127.0.0.{len(nodes) + 1}:{lab.port()}"]
        node = (lab.join(nodes[0], start=False, options=own) if nodes
                else lab.found(start=False, options=own))
        configure(node, len(nodes))
        expect(node.start(environment=environment(node)), "a node does not start")
        nodes.append(node)
    return nodes


def are_voters(nodes):
    statuses = [node.status() for node in nodes]
    return (all(status["is_voter"] for status in statuses) and
            len({status["log"]["applied"] for status in statuses}) == 1)


class Resource(http.server.ThreadingHTTPServer):
    """Accepts PUT /TOKEN only if its node says that the token is that of the current primary."""

    class Handler(http.server.BaseHTTPRequestHandler):
        def do_PUT(self):
            path = "/v1/services/check?service=oracle&token=" + self.path[1:]
            status, body, _ = request(self.server.node.http, "GET", path)
            self.send_response(503 if status != 200 else 204 if json.loads(body)["valid"] else 409)
            self.end_headers()

        def log_message(self, *_):
            pass

    def __init__(self, lab):
        super().__init__(("127.0.0.1", lab.port()), Resource.Handler)
        threading.Thread(target=self.serve_forever, daemon=True).start()
        lab.cleanups.append(self.shutdown)

    def write(self, node, token):
        self.node = node
        return request(self.server_port, "PUT", f"/{token}")[0]


@check
def a_passive_oracle_takes_over_and_the_old_token_is_refused(lab):
    nodes = lab.network()
    for node in nodes:
        node.stop()
        add_service(node, "oracle", 9000, STUB, primary=True)
        expect(node.start(), "a node does not restart")
    resource = Resource(lab)
    lab.cleanups.append(lambda: [node.kill() for node in nodes])
    for number in (signal.SIGSTOP, signal.SIGKILL):
        expect(until(lambda: are_voters(nodes)), "a voter does not catch up")
        old, pid, token = expect(until(lambda: resource.write(
            nodes[0], (found := primary(nodes, "oracle"))[2]) == 204 and found), "a token is refused")
        others = [node for node in nodes if node is not old]
        # SIGSTOP stops only the node, so its watchdog has to end the process.
        old.process.send_signal(number)
        _, _, new_token = primary(others, "oracle", token)
        expect(not runs(pid), "the old primary still runs")
        expect(until(lambda: resource.write(others[0], token) == 409), "the old token is accepted")
        result = others[0].enr("service", "check", "oracle", str(token))
        expect(result.returncode != 0, result.output)
        if number == signal.SIGSTOP:
            old.process.send_signal(signal.SIGCONT)
            expect(until(lambda: listed(old, "oracle")["token"] >= new_token), "it is not informed")
            expect(until(lambda: old.enr("service", "check", "oracle", str(token)).returncode == 1),
                   "the old primary accepts its token")


@check
def writes_and_gpu_singletons_wait_for_an_admin(lab):
    def configure(node, index):
        add_service(node, "db", 9001, replication="StatefulRead", replicas=2,
                    position_file=node.directory + ".position",
                    on_change=["sh", "-c", 'echo "$ENR_PRIMARY" >"$0"', node.directory + ".hook"])
        add_service(node, "train", 9003, replication="GpuSingleton", change_request="CRQ-8")
        pathlib.Path(node.directory + ".position").write_text(f"{7 + index}\n")

    admin, member = nodes = start_network(lab, configure, 2)
    expect(until(lambda: all(process(node, "db")[1:] == ("replica", 0) for node in nodes)),
           "the read replicas do not start")
    result = member.enr("service", "approve", "db", "CRQ-7")
    expect(result.returncode == 2 and "only an admin" in result.output, result.output)
    expect("enr service approve train CRQ-8" in member.enr("service", "list").output, "no remedy")
    expect(member.enr("service", "address", "db").returncode == 1, "db has a primary")

    expect("has no service bd" in admin.enr("service", "approve", "bd", "CRQ-7").output,
           "no warning")
    for name in ("db", "train"):
        expect(admin.enr("service", "approve", name, "CRQ-7").returncode == 0, "cannot approve")

    def address():
        return f"127.0.0.{nodes.index(primary(nodes, 'db')[0]) + 1}:9001\n"

    expect(until(lambda: address() == admin.enr("service", "address", "db").stdout),
           "the address of the primary is missing")
    expect(until(lambda: address() == pathlib.Path(member.directory + ".hook").read_text()),
           "on_change is not told of the primary")
    expect(not any(process(node, "train") for node in nodes), "another change request counts")

    admin.enr("service", "approve", "train", "CRQ-8")
    primary(nodes, "train")
    for name in ("db", "train"):
        expect(admin.enr("service", "withdraw", name).returncode == 0, "cannot withdraw")
    expect(until(lambda: all(process(node, "db")[1] == "replica" and not process(node, "train")
                             for node in nodes)), "a primary outlives its approval")


@check
def inference_follows_the_free_vram_and_overload_is_sensed(lab):
    def set_gpu(node, used_mb):
        pathlib.Path(node.directory + ".new").write_text(f"0, {used_mb}, 10000\n")
        os.rename(node.directory + ".new", node.directory + ".gpu")

    def configure(node, index):
        add_service(node, "llm", 9004, replication="GpuInference", replicas=2, vram_mb=1000)
        set_gpu(node, 5000 - 3000 * index)

    def goes_to(address):
        return all(node.enr("service", "address", "llm").stdout == address for node in nodes)

    stub = pathlib.Path(lab.directory, "nvidia-smi")
    stub.write_text('#!/bin/sh\nexec cat "$GPU"\n')
    stub.chmod(0o755)
    nodes = start_network(lab, configure, 2, lambda node: {
        "PATH": f"{lab.directory}:{os.environ['PATH']}", "GPU": node.directory + ".gpu"})
    expect(until(lambda: len(listed(nodes[0], "llm")["addresses"]) == 2), "llm does not start")
    expect(until(lambda: goes_to("127.0.0.2:9004\n")), "the machine with 8,000 MB free is not first")
    set_gpu(nodes[1], 9100)
    expect(until(lambda: goes_to("127.0.0.1:9004\n")), "the machine with 5,000 MB free is not first")
    expect(until(lambda: "needs a GPU that is more than 90 %" in nodes[1].log()), "no overload")
    expect("service.overloaded" not in nodes[0].log(), "a GPU that is half free is overloaded")


@check
def services_stay_within_the_budget(lab):
    node = lab.found("\n[budget]\nmemory_mb = 100\n", start=False)
    hungry = "exec python3 -c 'import time; x = b\"x\" * (55 << 20); time.sleep(600)'"
    add_service(node, "first", 9005, hungry, memory_mb=60, cpu_millicores=800)
    add_service(node, "second", 9006, memory_mb=41)
    add_service(node, "third", 9007, memory_mb=40)
    expect(node.start(), "the node does not start")
    expect(until(lambda: process(node, "third")), "a service that fits does not start")
    expect(until(lambda: "first uses more than 85 % of its memory_mb" in node.log()), "no overload")
    expect(not process(node, "second"), "the services exceed the budget")


main()
