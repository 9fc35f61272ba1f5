# RUN
# CHECKS: 14
# WAITS: the kernel must tell several users apart
# LONG
# NEEDS: enr:node
"""What other users of the machine can do to a node."""
import concurrent.futures
import contextlib
import json
import os
import re
import signal
import socket
import stat
import subprocess
import threading

from lab import ENR, Node, check, enr, expect, main, request, until
from lab.models import Stub, fine

# ESC, the C1 control CSI, a right-to-left override, a right-to-left mark and a line separator.
CONTROLS = "\x1b\x9b\u202e\u200f\u2028"
HOSTILE = "x" + CONTROLS + "[2Jy"


def mode(*path):
    return stat.S_IMODE(os.lstat(os.path.join(*path)).st_mode)


def with_token(node, token, path="/v1/status", method="GET"):
    return request(node.http, method, path, headers={"Authorization": "Bearer " + token})[0]


def token_of(node):
    return node.read("api.token").decode()


def replace_setting(node, old, new):
    text = node.read("enr.toml").decode()
    expect(old in text, f"enr.toml does not contain {old}")
    node.write("enr.toml", text.replace(old, new))


def expect_refusal(node, message):
    expect(not node.start(), "the node runs")
    expect(message in node.log(), f"the log does not say: {message}")


def expect_escaped(what, text):
    expect("[2Jy" in text, f"{what} does not show the string: {text!r}")
    expect(not set(text) & set(CONTROLS), f"{what} contains control characters: {text!r}")


@check
def commands_send_nothing_to_the_tcp_port(lab):
    node = lab.found()
    node.kill()
    with socket.create_server(("127.0.0.1", node.http)) as impostor:
        for command in ("drain", "off"), ("status",), ("pay", node.id, "1"):
            result = node.enr(*command)
            expect("cannot connect" in result.stderr, result.output)
        impostor.setblocking(False)
        with contextlib.suppress(BlockingIOError):
            expect(not impostor.accept(), "a command has connected to the port")


@check
def a_restart_replaces_the_socket_and_the_token(lab):
    node = lab.found()
    old = token_of(node)
    node.kill()
    expect(stat.S_ISSOCK(os.stat(node.directory + "/enr.sock").st_mode), "no stale socket is left")
    expect(node.start(), "the node does not start with a stale socket")
    expect(with_token(node, old) == 401, "the old token is valid")
    node.stop()
    expect(not os.path.exists(node.directory + "/enr.sock"), "a stopped node leaves its socket")


@check
def rekey_replaces_the_token(lab):
    node = lab.network()[2]
    old = token_of(node)
    expect(with_token(node, old) == 200, "the token is not valid")
    node.rekey()
    expect(until(lambda: with_token(node, token_of(node)) == 200), "the new token is not valid")
    expect(with_token(node, old) == 401, "the old token is valid")


@check
def tcp_serves_only_the_page_and_monitoring(lab):
    node = lab.found()
    expect(until(lambda: b"1000000" in node.request("GET", "/v1/status")[1]), "no balance is shown")
    public = {"/", "/metrics", "/v1/openapi.json", "/v1/health", "/v1/services/check"}
    of_the_page = {("GET", path) for path in ("/v1/status", "/v1/fleet", "/v1/files", "/v1/jobs")}
    behind_a_login = {"/v1/session", "/v1/api-keys/add", "/v1/fleet/apply", "/v1/pairing"}
    for path, methods in json.loads(node.request("GET", "/v1/openapi.json")[1])["paths"].items():
        for method in map(str.upper, methods):
            code, body, _ = request(node.http, method, path)
            expect(not re.search(rb"\b1000000\b", body) or path == "/v1/openapi.json",
                   f"{path} shows the balance")
            codes = code, with_token(node, token_of(node), path, method)
            if path in public:
                expect(code not in (401, 404), f"{path}: {code}")
            elif path in behind_a_login:
                expect(codes == (401, 401), f"{path} without and with the token: {codes}")
            else:
                expected = (401, 200) if (method, path) in of_the_page else (404, 404)
                expect(codes == expected, f"{method} {path} without and with the token: {codes}")
    link = f"http://127.0.0.1:{node.http}/#token={token_of(node)}"
    expect(link in node.enr("status").stdout, "enr status does not print the link")
    expect(token_of(node) not in node.log(), "the token is in the log")


@check
def a_full_tcp_port_does_not_block_commands(lab):
    node = lab.found()
    for _ in range(120):
        connection = socket.create_connection(("127.0.0.1", node.http))
        lab.cleanups.append(connection.close)
        with contextlib.suppress(OSError):
            connection.sendall(b"POST / HTTP/1.1\r\nHost: x\r\nContent-Length: 9\r\n\r\n")
    expect(node.enr("status").returncode == 0, "enr status fails")


@check
def the_http_address_must_be_loopback(lab):
    for host in "0.0.0.0", "[::]", "192.0.2.1":
        node = lab.found(start=False)
        replace_setting(node, f"127.0.0.1:{node.http}", f"{host}:{node.http}")
        expect_refusal(node, "node.http_address: must be a loopback address")
    result = enr("init", "--data-dir", lab.directory + "/open", "--http", "0.0.0.0:1")
    expect(result.returncode == 2 and "loopback" in result.stderr, result.output)


@check
def a_key_that_others_can_read_is_refused(lab):
    for permissions in 0o604, 0o640:
        node = lab.found(start=False)
        os.chmod(node.directory + "/node.key", permissions)
        expect_refusal(node, "chmod 600")


@check
def all_files_are_private_in_a_directory_that_existed(lab):
    node = Node(lab)
    os.mkdir(node.directory, 0o755)
    result = enr("init", *node.options())
    expect(result.returncode == 0 and mode(node.directory) == 0o700, "enr init: " + result.output)
    os.chmod(node.directory, 0o755)
    expect(node.start() and mode(node.directory) == 0o700, "the node leaves the directory open")
    expect(until(lambda: node.read("ledger.sqlite")), "there is no SQL export")
    node.stop()
    for parent, directories, files in os.walk(node.directory):
        for name in directories + files:
            expect(not mode(parent, name) & 0o077, f"{name} has mode {mode(parent, name):o}")


@check
def a_shared_directory_is_refused_and_unchanged(lab):
    node = Node(lab)
    os.makedirs(node.directory + "/other")
    result = enr("init", *node.options())
    expect(result.returncode == 2 and "--data-dir" in result.stderr, result.output)
    expect(mode(node.directory) == 0o755 and os.listdir(node.directory) == ["other"], "it changed")


@check
def a_long_path_works(lab):
    node = Node(lab)
    node.directory = os.path.join(lab.directory, "long" * 50)
    node.config = node.directory + "/enr.toml"
    expect(enr("init", *node.options()).returncode == 0 and node.start(), "the node does not start")
    expect(node.enr("status").returncode == 0, "enr status fails")
    expect(mode(node.directory, "enr.sock") == 0o600, "the socket is not private")


@check
def a_directory_and_a_port_have_one_node(lab):
    first, second = lab.found(), lab.found(start=False)
    result = first.enr("node")
    expect(result.returncode == 2 and "already running" in result.stderr, result.output)
    expect(with_token(first, token_of(first)) == 200 and first.status(), "the first node fails")
    replace_setting(second, f":{second.http}", f":{first.http}")
    second.start(wait=False)
    expect(until(lambda: not second.runs()), "two nodes listen on one port")
    expect("in use" in second.log(), "the second node does not name the cause")


@check
def a_model_name_cannot_control_the_terminal(lab):
    released = threading.Event()
    provider = Stub(lambda call: (released.wait(), fine(call)), models=["small"])
    lab.cleanups.append(provider.close)
    port = lab.port()
    node = lab.found(f"""
[gateway]
address = "127.0.0.1:{port}"
decision_log = "decisions"

[[gateway.providers]]
name = "one"
url = "{provider.url}"
max_concurrency = 1
fallback_model = "small"
""")
    expect(until(lambda: b"small" in request(port, "GET", "/v1/models")[1]), "no model is listed")
    body = json.dumps({"model": HOSTILE, "messages": []})
    with concurrent.futures.ThreadPoolExecutor() as pool:
        try:
            for _ in range(2):
                pool.submit(request, port, "POST", "/v1/chat/completions", body, seconds=60)
            expect(until(lambda: node.status()["gateway"]["waiting"]), "no request is queued")
            expect_escaped("enr status", node.enr("status").stdout)
            output = node.enr("status", "--json").stdout
            expect_escaped("enr status --json", output)
            expect(json.loads(output)["gateway"]["waiting"][0]["model"] == HOSTILE, "JSON changed")
        finally:
            released.set()
    expect_escaped("the decision log", node.read("decisions").decode())
    replay = enr("route", "--replay", node.directory + "/decisions")
    expect(replay.returncode == 0, replay.output)


@check
def error_messages_are_escaped(lab):
    result = enr(os.fsdecode(HOSTILE.encode()))
    expect_escaped("an error message", result.stderr)


@check
def a_slow_payment_says_what_it_waits_for(lab):
    node = lab.found()
    node.process.send_signal(signal.SIGSTOP)
    with subprocess.Popen([ENR, "credits", "pay", node.id, "5", "--config", node.config], text=True,
                          stdout=subprocess.DEVNULL, stderr=subprocess.PIPE) as command:
        notice = command.stderr.readline()
        node.process.send_signal(signal.SIGCONT)
        command.kill()
    expect("waiting up to" in notice, notice)


os.umask(0o022)
main()
