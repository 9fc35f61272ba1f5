# RUN
# CHECKS: 2
# SIMULATED
# LONG
# NEEDS: enr:gateway openssl
"""enr admin operator against an API server that misbehaves. kubernetes.sh uses a real one."""
import http.server
import json
import queue
import ssl
import subprocess
import threading
import urllib.parse

from gateway.household import machine
from lab import check, expect, main, request, until
from operators import Operator, key_ids

GONE = {"type": "ERROR", "object": {"kind": "Status", "code": 410, "reason": "Expired"}}
EMPTY = {"metadata": {"resourceVersion": "1"}, "items": []}


class Handler(http.server.BaseHTTPRequestHandler):
    def log_message(self, *arguments):
        pass

    def reply(self, status, body):
        self.send_response(status)
        self.end_headers()
        self.wfile.write((body if isinstance(body, str) else json.dumps(body)).encode())

    def do_GET(self):
        api, url = self.server, urllib.parse.urlsplit(self.path)
        name = url.path.rsplit("/", 1)[1]
        if self.headers["Authorization"] != "Bearer " + api.token:
            self.reply(401, {"message": "Unauthorized"})
        elif "/secrets/" in url.path:
            self.reply(200 if name in api.secrets else 404, api.secrets.get(name, {}))
        elif "watch=true" in url.query:
            events = queue.Queue()
            api.watches[name] = events
            self.reply(200, "")
            self.wfile.write(json.dumps(events.get()).encode())
            events.get()  # the connection stays open, so only the event can cause a list
        elif name != "keys":
            self.reply(200, EMPTY)
        else:
            self.reply(*(api.bad_list or (200, {**EMPTY, "items": list(api.keys.values())})))

    def do_PATCH(self):
        api, url = self.server, urllib.parse.urlsplit(self.path)
        body = json.loads(self.rfile.read(int(self.headers["Content-Length"])))
        if url.path.endswith("/status"):
            api.statuses[url.path.split("/")[-2]] = body["status"]["conditions"][0]
        elif api.is_full:
            return self.reply(403, {"message": "exceeded quota"})
        elif "dryRun" not in url.query:
            api.secrets[body["metadata"]["name"]] = body
        self.reply(200, {})


class Api(http.server.ThreadingHTTPServer):
    def __init__(self, lab):
        super().__init__(("127.0.0.1", lab.port()), Handler)
        self.token, self.bad_list, self.is_full = "first", None, False
        self.keys, self.secrets, self.statuses, self.watches = {}, {}, {}, {}
        self.certificate = lab.directory + "/api.pem"
        subprocess.run(["openssl", "req", "-x509", "-newkey", "ed25519", "-nodes", "-subj", "/CN=api",
                        "-addext", "subjectAltName=IP:127.0.0.1", "-keyout", lab.directory + "/api.key",
                        "-out", self.certificate], check=True, capture_output=True)
        context = ssl.SSLContext(ssl.PROTOCOL_TLS_SERVER)
        context.load_cert_chain(self.certificate, lab.directory + "/api.key")
        self.socket = context.wrap_socket(self.socket, server_side=True, do_handshake_on_connect=False)
        threading.Thread(target=self.serve_forever, daemon=True).start()
        lab.cleanups.append(self.shutdown)

    def handle_error(self, *arguments):
        """The operator closes its watches at any time."""

    def add_key(self, name):
        self.keys[name] = {"metadata": {"name": name, "uid": name, "generation": 1}, "spec": {"tokensPerDay": 7}}

    def expire_watch(self):
        expect(until(lambda: self.watches.pop("keys")), "the operator does not watch").put(GONE)


def start(lab):
    """The operator never resyncs by itself."""
    node, api = machine(lab, "admin", settings="require_key = true"), Api(lab)
    api.add_key("anna")
    operator = Operator(lab, node, f"https://127.0.0.1:{api.server_port}", api.certificate, api.token,
                        "--resync", "86400")
    expect(until(lambda: api.statuses["anna"]["status"] == "True"), operator.log)
    return node, api, operator


@check
def only_a_complete_list_is_applied(lab):
    node, api, operator = start(lab)
    before = key_ids(node)
    for count, bad in enumerate([(500, EMPTY), (200, json.dumps(EMPTY)[:-1]), (200, {**EMPTY, "items": None}),
                                 (200, {"metadata": {"resourceVersion": "1", "continue": "x"}, "items": []})]):
        api.bad_list = bad
        if not count:
            api.expire_watch()
        expect(until(lambda: operator.log().count("operator.list_failed") > count), operator.log)
    expect(key_ids(node) == before, "a failed list has changed the keys")
    api.token, api.bad_list, api.keys = "second", None, {}
    operator.set_token(api.token)
    expect(until(lambda: not key_ids(node)), operator.log)
    operator.stop()


@check
def a_token_that_could_not_be_stored_is_replaced(lab):
    node, api, operator = start(lab)
    api.is_full = True
    api.add_key("bert")
    api.expire_watch()
    expect(until(lambda: api.statuses["bert"]["reason"] == "SecretUnavailable"), operator.log)
    expect("exceeded quota" in api.statuses["bert"]["message"], str(api.statuses))
    before = key_ids(node)
    expect(until(lambda: operator.log().count("operator.apply_failed") > 1), operator.log)
    expect(key_ids(node) == before, "a key is replaced although its Secret cannot be written")
    api.is_full = False
    expect(until(lambda: api.statuses["bert"]["status"] == "True"), operator.log)
    token = api.secrets["enr-key-bert"]["stringData"]["token"]
    status = request(node.gateway, "GET", "/v1/models", headers={"Authorization": "Bearer " + token})[0]
    expect(status == 200 and key_ids(node)["anna"] == before["anna"], f"status {status}")
    expect(token not in operator.log() + str(api.statuses), "the token has leaked")
    operator.stop()


main()
