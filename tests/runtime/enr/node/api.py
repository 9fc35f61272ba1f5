# RUN
# CHECKS: 127
# SIMULATED
# NEEDS: enr:node
"""Calls every route of a three-node cluster, and validates each response against openapi.json."""
import contextlib
import glob
import hashlib
import http.client
import json
import os
import pathlib
import re
import socket
import subprocess
import sys
import urllib.parse

from lab import ENR, TIMEOUT_S, Lab, expect, report, until
from lab.unix_http import Connection

try:
    import jsonschema
except ImportError:
    print("python3-jsonschema is missing")
    sys.exit(77)

REFERENCE = pathlib.Path(os.environ["srcdir"], "docs/enr/reference")
api_doc = (REFERENCE / "http-api.md").read_text()
called = set()


def require(condition):
    """Waits for something without which the remaining steps cannot run."""
    return expect(until(condition), lambda: f"timed out; enr dev up has printed {up.result().output}")


def data_dir(node=1):
    return require(lambda: glob.glob(f"{scratch}/enr-up-*/node{node}"))[0]


def send(method, url, body=None, headers=None):
    """Uses the Unix socket, or TCP if there are `headers` without an idempotency key."""
    is_tcp = headers and "Idempotency-Key" not in headers
    connection = (http.client.HTTPConnection("127.0.0.1", first_port + 1, timeout=TIMEOUT_S)
                  if is_tcp else Connection(data_dir(), TIMEOUT_S))
    connection.request(method, url, body, headers or {})
    response = connection.getresponse()
    return response, response.read()


def exact_integer(text):
    expect(int(text) <= 2**53, f"JavaScript would round {text}")
    return int(text)


def call(method, url, body=None, headers=None):
    """Returns the status and the body. Raises if the response contradicts openapi.json."""
    response, data = send(method, url, body, headers)
    path = re.sub(r"^/v1/payments/.*", "/v1/payments/{key}", url.partition("?")[0])
    path = re.sub(r"^/v1/memory/\w+", "/v1/memory/{space}", re.sub(r"/[0-9a-f]{32}$", "/{id}", path))
    described = spec["components"]["responses"]["Error"]
    if response.status == 200:
        called.add(path)
        described = spec["paths"][path][method.lower()]["responses"]["200"]
    if "$ref" in described:
        described = spec["components"]["responses"][described["$ref"].rpartition("/")[2]]
    schema = described["content"][response.getheader("Content-Type").partition(";")[0]].get("schema")
    if not schema:
        return response.status, data.decode()
    value = json.loads(data, parse_int=exact_integer)
    jsonschema.Draft202012Validator({**schema, "components": spec["components"]}).validate(value)
    return response.status, value


def post(url, body=None, key=None):
    return call("POST", url, body, key and {"Idempotency-Key": key})[1]


def look_up(key):
    return call("GET", "/v1/payments/" + urllib.parse.quote(key, safe=""))[1]


def repeats(name, url, other_url, wanted, body=None):
    """Checks that a key makes a call idempotent, and returns the response."""
    key = f"{name}/?% \"{wanted}"
    first = has(f"{name} with a key", post(url, body, key), status=wanted, key=key)
    report(f"{name}: a retry and a lookup agree", post(url, body, key) == first == look_up(key))
    has(f"{name}: other parameters", post(other_url, body, key), reason="key_reused")
    return first


def status():
    return call("GET", "/v1/status")[1]


def order_of_node2(url):
    connection = Connection(data_dir(2), TIMEOUT_S)
    connection.request("POST", url)
    return json.load(connection.getresponse())


def trade(side):
    """Trades with node 2, and returns the id of the trade. Node 1 takes the given side."""
    offer = "?resource=gpu&units=1&price=100"
    opposite = "/v1/ask" if side == "bid" else "/v1/bid"
    require(lambda: order_of_node2(opposite + offer).get("status") == "traded")
    return post(f"/v1/{side}{offer}")["trades"][0]["id"]


def has(name, value, **fields):
    report(name, all(value.get(key) == wanted for key, wanted in fields.items()), value)
    return value


def fails(http_status, code, text, *request, **options):
    got, value = call(*request, **options)
    error = value.get("error", {})
    good = got == http_status and error.get("code") == code and text in error["message"]
    report(f"{code}: {text[:40]}", good and f"`{code}`" in api_doc, (got, value))


def payments():
    held = has("reserve", post(f"/v1/reserve?to={other}&amount=7"), status="reserved")
    has("pay a reservation", post(f"/v1/pay?reservation={held['reservation']}"), status="paid")
    has("pay it twice", post(f"/v1/pay?reservation={held['reservation']}"), reason="unknown_id")
    has("pay without credits", post(f"/v1/pay?to={other}&amount=99999999999"),
        status="refused", reason="insufficient_credits")
    batch = has("batch", post("/v1/payments", f"{other} 1\n{third} 2\n"), status="paid")
    report("a request without a key receives one", look_up(batch["key"]) == batch, batch)
    five = f"/v1/pay?to={other}&amount=5"
    repeats("pay", five, five + "0", "paid")
    repeats("batch", "/v1/payments", five, "paid", f"{other} 5\n")
    repeats("overdraft", five + "0" * 9, five, "refused")
    held = repeats("reserve", f"/v1/reserve?to={other}&amount=5", five, "reserved")
    repeats("spend", f"/v1/pay?reservation={held['reservation']}", "/v1/pay?reservation=1", "paid")
    offer = "?resource=cpu&units=2&price=3"
    order = repeats("order", "/v1/bid" + offer, "/v1/ask" + offer, "traded")["order"]
    repeats("cancel", f"/v1/cancel?order={order}", "/v1/cancel?order=1", "traded")
    for unused in "k" * 255, post("/v1/keys")["key"]:
        has("an unused key", look_up(unused), status="refused", reason="not_found")
        has("a key that was not found never pays", post(five, key=unused), reason="not_found")
    fails(400, "invalid_key", "255", "POST", five, headers={"Idempotency-Key": "k" * 256})
    for buyer in me, other:
        has("price", call("GET", f"/v1/price?from={buyer}&to={third}&amount=9")[1], status="priced")


def markets():
    for side in "bid", "ask":
        order = has(side, post(f"/v1/{side}?resource=gpu&units=2&price=3"), open_units=2)["order"]
        for markets in call("GET", "/v1/market")[1]["markets"], status()["node"]["markets"]:
            listed = [one["id"] for book in markets.values() for one in book["bids"] + book["asks"]]
            report("an order's id is a string", set(listed) <= {order}, listed)
        has("cancel", post(f"/v1/cancel?order={order}"), status="traded")
    has("cancel twice", post(f"/v1/cancel?order={order}"), status="refused", reason="unknown_id")
    poor = has("bid without credits", post("/v1/bid?resource=gpu&units=1&price=99999999999"),
               status="refused", reason="insufficient_credits")
    minimum = re.search(r"minimum balance of \d+ credits", poor["message"])
    report("the message and http-api.md state the minimum balance",
           minimum and minimum[0] in api_doc)
    bought = trade("bid")
    has("a buyer cannot refund", post(f"/v1/refund?trade={bought}"), status="refused")
    has("confirm", post(f"/v1/confirm?trade={bought}"), status="traded")
    has("confirm twice", post(f"/v1/confirm?trade={bought}"), status="refused")
    sold = trade("ask")
    has("a seller cannot confirm", post(f"/v1/confirm?trade={sold}"), status="refused")
    repeats("dispute", f"/v1/dispute?trade={sold}", f"/v1/refund?trade={sold}", "traded")
    repeats("refund", f"/v1/refund?trade={sold}", f"/v1/confirm?trade={sold}", "traded")
    for stale, source in ("false", "leader"), ("true", "replica"):
        has("market", call("GET", f"/v1/market?stale={stale}")[1], source=source, region=0)
        wallets = call("GET", f"/v1/balances?stale={stale}&node={other}&region=0")[1]["balances"]
        report("the balance of one node", list(wallets) == [other], wallets)
    report("all balances", len(call("GET", "/v1/balances")[1]["balances"]) == 3)
    fails(404, "unknown_region", "no region 7", "GET", "/v1/balances?region=7")


def signatures_and_broadcasts():
    verify = f"/v1/verify?node={me}&signature={post('/v1/sign', 'text')['signature']}"
    has("valid signature", post(verify, "text"), valid=True)
    has("invalid signature", post(verify, "other text"), valid=False)
    has("broadcast", post("/v1/broadcast", b"\xff" * 1000), ok=True)
    has("the whole broadcast is listed", status()["broadcasts"][0], data="ff" * 1000, number=1)
    has("drain", post("/v1/drain?on=false"), ok=True)


def mebibytes_accepted():
    """Sends an endless body without a token, until the node closes the connection."""
    with socket.create_connection(("127.0.0.1", first_port + 1), TIMEOUT_S) as connection:
        connection.sendall(b"POST /v1/sign HTTP/1.1\r\nHost: 127.0.0.1\r\nContent-Length: 99999999999\r\n\r\n")
        with contextlib.suppress(ConnectionError):
            for count in range(200):
                connection.sendall(bytes(1 << 20))
        return count


def errors():
    fails(404, "not_found", '"/v1/nothing"', "GET", "/v1/nothing")
    fails(405, "method_not_allowed", "use POST", "GET", "/v1/pay")
    fails(401, "unauthorized", "not valid", "GET", "/v1/status",
          headers={"Authorization": "Bearer " + token[:-1]})
    fails(403, "forbidden_host", "evil.example", "GET", "/", headers={"Host": "evil.example"})
    fails(403, "forbidden_origin", "evil", "GET", "/", headers={"Origin": "http://evil.example"})
    fails(413, "body_too_large", "65536", "POST", "/v1/sign", b"x" * 65537)
    has("an endless body is cut off", {"is_cut_off": mebibytes_accepted() < 128}, is_cut_off=True)
    fails(400, "missing_parameter", '"amount"', "POST", f"/v1/pay?to={other}")
    fails(400, "invalid_parameter", '"-1"', "POST", f"/v1/pay?to={other}&amount=-1")
    fails(400, "invalid_parameter", '"amount"', "POST", f"/v1/pay?to={other}&amount=5%00000")
    fails(400, "invalid_parameter", "Idempotency-Key", "POST", "/v1/payments?id=1", f"{other} 5")
    fails(400, "invalid_parameter", '"maybe"', "POST", "/v1/drain?on=maybe")
    fails(400, "self_payment", '"to"', "POST", f"/v1/pay?to={me}&amount=1")
    fails(404, "unknown_node", '"?"\\z"', "POST", "/v1/pay?to=%ff%22%5cz&amount=1")
    fails(404, "unknown_node", "z" * 2000, "POST", f"/v1/pay?to={'z' * 2000}&amount=1")
    fails(400, "invalid_body", "line 3", "POST", "/v1/payments", f"{other} 1\n\n{other}\n")
    fails(400, "invalid_body", "NUL", "POST", "/v1/payments", f"{other} 1\0{third} 1")
    fails(400, "invalid_body", "line 1001", "POST", "/v1/payments", f"{other} 1\n" * 1001)
    fails(400, "invalid_body", "got 1001", "POST", "/v1/broadcast", b"x" * 1001)
    fails(409, "membership_unchanged", "malformed", "POST", "/v1/root-statements", "{}")
    fails(409, "membership_unchanged", "voter", "POST", "/v1/leave")
    fails(404, "unknown_node", '"zzzz"', "POST", "/v1/revoke?node=zzzz")


def spirits():
    if has_spirits:
        # (module (func (export "f")))
        module = "0061736d01000000 010401600000 03020100 07050101660000 0a040102000b"
        pathlib.Path(scratch, "m.wasm").write_bytes(bytes.fromhex(module))
        manifest = 'name = "m"\nversion = "1"\nsource = "m.wasm"\nentry = "f"\n'
        pathlib.Path(scratch, "spirit.toml").write_text(manifest)
        subprocess.run(["enr", "spirit", "build", scratch, "--key", f"{data_dir()}/node.key"],
                       check=True, capture_output=True)
        package = open(f"{scratch}/m.spirit", "rb").read()
        fails(403, "unknown_author", "--author", "POST", "/v1/spirits/deploy", package)
        post(f"/v1/spirits/deploy?author={status()['id']}", package)
        routes = ("POST", "run"), ("GET", "runs"), ("GET", "package"), ("POST", "remove")
        for method, route in routes:
            call(method, f"/v1/spirits/{route}?name=m")
        fails(404, "unknown_spirit", '"m"', "POST", "/v1/spirits/run?name=m")
    else:
        called.update(path for path in spec["paths"] if path.startswith("/v1/spirits"))
        for code in "unknown_author", "unknown_spirit":
            report(code, skipped="configure has turned off enr:spirits")


def memory():
    if has_memory:
        note = "/v1/memory/home/" + post("/v1/memory/home", '{"text": "a note"}')["id"]
        reads = [
            call("GET", url)[0]
            for url in ("/v1/memory", "/v1/memory/home", "/v1/memory/home?q=note", note)]
        report(
            "memory", reads == [200] * 4 and status()["memory"]["notes"] == 1
            and call("DELETE", note)[0] == 200)
    else:
        called.update(path for path in spec["paths"] if path.startswith("/v1/memory"))
        report("memory", skipped="configure has turned off the memory")


def jobs():
    job = post("/v1/jobs/run", '{"name": "unlisted"}')["job"]["id"]
    require(lambda: call("GET", f"/v1/jobs/show?id={job}")[1]["job"]["state"] == "dead")
    report("the dead-letter list",
           [one["id"] for one in call("GET", "/v1/jobs?state=dead")[1]["jobs"]] == [job])
    has("retry a job", post(f"/v1/jobs/retry?id={job}")["job"], state="queued")
    has("cancel a job", post(f"/v1/jobs/cancel?id={job}")["job"], state="cancelled")
    fails(409, "job_not_dead", "dead-letter", "POST", f"/v1/jobs/retry?id={job}")
    fails(404, "unknown_job", "no job 99", "GET", "/v1/jobs/show?id=99")
    fails(400, "invalid_body", "arguments", "POST", "/v1/jobs/run",
          '{"name": "a", "arguments": ["\\u0000"]}')


def keys_files_fleet_and_partners():
    added = post("/v1/api-keys/add", '{"name": "anna", "caveats": ["models = m"]}')
    report("add a key", added["key"].startswith("Ag"))
    states = [
        post(f"/v1/api-keys/{route}?client=anna")["keys"][0]["state"]
        for route in ("report", "block", "unblock")]
    report("block a key", states == ["reported", "blocked", "active"], states)
    fails(400, "invalid_key", "no such caveat", "POST", "/v1/api-keys/add",
          '{"name": "bob", "caveats": ["a = b"]}')
    left = post("/v1/api-keys/remove?client=anna")["keys"]
    report("remove a key", left == call("GET", "/v1/api-keys")[1]["keys"] == [])
    report("prepare for a file", post("/v1/files/prepare?name=f&size=1")["is_ready"])
    digest = hashlib.sha256(b"x")
    pathlib.Path(data_dir(), "files", digest.hexdigest() + ".incoming").write_text("x")
    post(f"/v1/files/add?name=f&size=1&sha256={digest.hexdigest()}&incoming={digest.hexdigest()}",
         digest.digest())
    report("get a file", pathlib.Path(post("/v1/files/get?file=f")["path"]).read_text() == "x")
    report("remove a file",
           post("/v1/files/remove?file=f")["files"] == call("GET", "/v1/files")[1]["files"] == [])
    fails(404, "unknown_file", "enr file list", "POST", "/v1/files/get?file=f")
    has("restore a file", post("/v1/files/restore?file=f"), size=1)
    declaration = '{"manager": "test", "services": [{"name": "db", "replicas": 2}]}'
    changed = [
        post(f"/v1/fleet/{route}", declaration)["changed"] for route in ("plan", "apply", "apply")]
    report("declare a service", changed == [True, True, False], changed)
    has("the fleet", call("GET", "/v1/fleet")[1]["services"][0], manager="test", ready=False)
    fails(400, "invalid_declaration", "belongs to", "POST", "/v1/fleet/plan",
          declaration.replace("test", "other"))
    fails(404, "unknown_model", "enr status fleet", "POST", "/v1/fleet/load?model=m")
    invited = post("/v1/partners/share", '{"name": "lab", "caveats": ["models = m"]}')
    fails(403, "invitation_refused", "itself", "POST", "/v1/partners/federate",
          json.dumps({"invitation": invited["invitation"]}))
    called.add("/v1/partners/federate")  # federation/ has a second network
    has("set a tier", post("/v1/partners/tier?name=lab&tier=work")["partners"][0], tier="work")
    left = post("/v1/partners/end?name=lab")["partners"]
    report("end a share", left == call("GET", "/v1/partners")[1]["partners"] == [])


def services_and_health():
    call("GET", "/")
    call("GET", "/v1/openapi.json")
    call("POST", "/v1/session", headers={"Authorization": "Bearer " + post("/v1/login")["token"]})
    call("POST", "/v1/pairing")
    call("GET", "/v1/services")
    approval = {"service": "db", "change_request": "CRQ-7"}
    report("approve a change request",
           post("/v1/services/approve", json.dumps(approval)) == approval)
    fails(400, "invalid_body", "change_request", "POST", "/v1/services/approve",
          '{"service": "db", "change_request": ""}')
    report("withdraw it", post("/v1/services/withdraw?service=db") == approval)
    fails(404, "not_approved", "no approved", "POST", "/v1/services/withdraw?service=db")
    verdict = call("GET", "/v1/services/check?service=db&token=0")[1]
    report("a token without a lease is refused", verdict == {"valid": False, "current": None})
    has("access", post("/v1/access", json.dumps({"Restrict": {"kind": "Model", "name": "m", "nodes": [other]}})), models={"m": [other]})
    has("access rules", call("GET", "/v1/access")[1], models={"m": [other]})
    has("vote", post(f"/v1/vote?node={other}"), id=other)
    has("probe", post("/v1/probe"), ok=True)
    measured = post(f"/v1/throughput?node={other}")
    report("throughput", 0 < measured["bytes"] <= 32 << 20 and measured["duration_us"] > 0,
           measured)
    require(lambda: len(call("GET", "/v1/health")[1]["reachability"]) == 3)
    require(lambda: call("GET", "/v1/health")[1]["status"] == "ok")
    diagnoses = call("GET", f"/v1/doctor?node={other}")[1]["peers"]
    report("doctor", [one["reachability"]["to"] for one in diagnoses] == [other], diagnoses)


def documentation():
    served = set(re.findall(r"^# TYPE (\w+) (\w+)$", call("GET", "/metrics")[1], re.M))
    listed = set(
        re.findall(r"^\| `(enr_\w+)` \| (\w+) ", (REFERENCE / "metrics.md").read_text(), re.M))
    listed = {metric for metric in listed if not metric[0].startswith("enr_gateway_")
              and (has_spirits or not metric[0].startswith("enr_spirit_"))
              and (has_memory or not metric[0].startswith("enr_memory_"))}
    report("metrics.md lists the metrics", served == listed, served ^ listed)
    missing = [name for name in [*spec["paths"], *status()] if name + "`" not in api_doc]
    report("http-api.md lists the paths and status fields", not missing, missing)
    # operations.py covers the success of the routes that change the membership.
    untested = set(spec["paths"]) - called - {"/v1/rekey", "/v1/revoke", "/v1/root-statements",
                                              "/v1/leave"}
    report("every path has succeeded", not untested, untested)


with contextlib.closing(Lab()) as lab:
    scratch, first_port = lab.directory, lab.port()
    up = lab.spawn(ENR, "dev", "up", "--nodes", "3", "--port", str(first_port), "--idle", "--quiet",
                   environment={"TMPDIR": scratch})
    spec = json.loads(require(lambda: send("GET", "/v1/openapi.json")[1]))
    token = open(f"{data_dir()}/api.token").read()
    require(lambda: sum(peer["connected"] for peer in status()["peers"]) == 3)
    me = status()["id"]
    other, third = (peer["id"] for peer in status()["peers"] if peer["id"] != me)
    require(lambda: post(f"/v1/pay?to={other[:8]}&amount=5").get("status") == "paid")
    has_spirits = call("GET", "/v1/spirits")[0] == 200
    has_memory = subprocess.run(["enr", "memory", "--help"], capture_output=True).returncode == 0
    payments()
    markets()
    signatures_and_broadcasts()
    errors()
    spirits()
    memory()
    jobs()
    keys_files_fleet_and_partners()
    services_and_health()
    documentation()
