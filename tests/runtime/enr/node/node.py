# RUN
# CHECKS: 52
# SIMULATED
# LONG
# NEEDS: enr:node
"""Tests nodes as processes: crashes, corrupt files, joining, invalid configurations, and requests
that a node must reject."""
import contextlib
import hashlib
import os
import re
import resource
import shutil
import socket

from lab import ENR, Node, enr, leader, request, run, scenario, until

SERVICES = ('[[services]]\nname = "a"\ncommand = ["a"]\nport = 1\n'
            '[[services]]\nname = "b"\ncommand = ["b"]\n')
GOSSIP = r"^(?=\[gossip\]$)"
INVALID_CONFIGURATIONS = [  # the expected error, a pattern, and its replacement
    ("9: node.region: ", "region = 0", "region = -1"),
    ("7: node.role: ", '"Leaf"', '"Boss"'),
    ("6: node.key_fil: unknown", "key_file", "key_fil"),
    ("17: gossip.listen_address: ", "^listen_address.*", 'listen_address = "here"'),
    ("16: credits.min_balance: violates", GOSSIP, "[credits]\nmin_balance = 5000\n"),
    ("16: revival.tax_rate: this setting is network-wide", GOSSIP, "[revival]\ntax_rate = 0.01\n"),
    ('17: gateway.providers[0].kind: expected one of "', GOSSIP,
     '[[gateway.providers]]\nname = "a"\nkind = "Lama"\nurl = "http://a"\n'),
    ("22: services[1].port: violates", GOSSIP, SERVICES + "port = 0\n"),
    ("22: services[1].port: expected", GOSSIP, SERVICES + "port = true\n"),
    ("19: services[1]: missing field port", GOSSIP, SERVICES),
]


def flip_a_bit(path):
    data = bytearray(path.read_bytes())
    data[len(data) // 2] ^= 4
    path.write_bytes(data)


def in_format_1(log):
    """Rewrites the first record of a log, with a valid checksum."""
    size = int.from_bytes(log[4:8], "little")
    head = b"ENRL" + log[4:48]
    return head + hashlib.blake2b(head + log[80:80 + size], digest_size=32).digest() + log[80:]


def reports(node, pattern):
    return until(lambda: node.enr("status", "--json").says(pattern))


def replica(node):
    result = node.enr("balance", "--stale")
    return result.says("^Stale.*replica") and re.sub(r"(?m)^Stale.*\n", "", result.stdout)


def corruption(lab):
    nodes = first, second, _ = lab.up(3, "--seconds", 4)
    lab.verify("a small network runs", all(node.read("ledger.wal") for node in nodes))
    lab.verify("the log is good", second.enr("log", "verify").succeeds())
    flip_a_bit(second.path("ledger.wal"))
    lab.verify("damage is reported with its place", second.enr("log", "verify").exits(
        1, r"damaged at byte \d+: .*Records up to \d+ were confirmed"))
    older, log = Node(lab), in_format_1(first.read("ledger.wal"))
    run("cp", "-r", first.directory, older.directory)
    older.write("ledger.wal", log, "wb")
    lab.verify("the log of another version is not called damaged",
               older.enr("log", "verify").exits(2, "cannot be used at byte 0: another version"))
    lab.verify("a node refuses to start with a log of another version, and leaves it unchanged",
               older.enr("node").exits(2, r"in format 1; this version reads format \d")
               and older.read("ledger.wal") == log)
    lab.verify("a node with a corrupt log recovers the ledger from its peers",
               all(node.start() for node in nodes) and until(second.is_voter))
    lab.verify("the damaged log is kept", second.has_logged("wal.quarantined")
               and any(second.path(".").glob("ledger.wal.damaged-*")))
    until(lambda: first.state()["nexus"])
    lab.verify("both replicas have the same balances",
               until(lambda: (balances := replica(first)) and balances == replica(second)))
    return nodes


def market(lab, nodes):
    old = leader(nodes)
    buyer, seller = (node for node in nodes if node is not old)
    lab.verify("a bid waits in the market",
               buyer.enr("bid", "gpu", 4, 10).says("^4 units are open in the market"))
    old.kill()
    lab.verify("a killed leader is replaced",
               until(lambda: buyer.state()["nexus"] in (buyer.id, seller.id)))
    lab.verify("the bid is filled under the new leader", until(lambda: seller.enr(
        "ask", "gpu", 4, 10).succeeds("^Sold to [^ :]*: 4 units for 10 credits each")))
    lab.verify("the bid's owner is notified",
               reports(buyer, "has sold 4 units for 10 credits each"))
    # A follower learns the price with the next heartbeat.
    lab.verify("the market shows the price",
               until(lambda: seller.enr("market").says("^Gpu: the latest price was 10$")))
    lab.verify("an unknown order cannot be withdrawn", seller.enr("cancel", 12).exits(
        1, "^Refused: this node's region has no such order, trade or reservation"))
    lab.verify("the exit status is the same with --json",
               seller.enr("cancel", 12, "--json").exits(1, '"reason":"unknown_id"'))
    lab.verify("a refused bid tells why", seller.enr("bid", "gpu", 1, 99999999999, "--json").exits(
        1, r'"message":"too few credits: \d+ needed, \d+ available\. '))
    lab.verify("a resource cannot change the price",
               seller.enr("bid", "cpu&price=7", 1, 3).exits(2, "needs cpu, memory"))
    buyer.stop()
    seller.stop()


def growth(lab):
    first = Node(lab)
    result = enr("init", *first.options())
    lab.verify("enr init founds a network", result.succeeds())
    lab.verify("enr init overwrites nothing",
               enr("init", "--data-dir", first.directory).exits(2, "enr.toml: File exists"))
    lab.verify("a single node becomes the leader", first.start() and until(first.is_leader))
    invitation = first.invite()
    second = lab.join(first, invitation=invitation, start=False)
    lab.verify("another machine joins with one command", second.joined.succeeds())
    lab.verify("a token works once",
               lab.join(first, invitation=invitation).joined.exits(2, "used already"))
    second.start(environment={"ENR_RECORD": str(second.path("record"))})
    until(lambda: first.accepts(second))
    name = lab.require("enr status members lists the node",
                       first.enr("members").find(f"^({second.id}) "))
    lab.verify("the new node is paid", until(lambda: first.enr("pay", name, 25).succeeds()))
    return first, second, name


def requests(lab, node, name):
    token = node.read("api.token").decode().strip()
    for check, method, path, headers, status in [
        ("the node serves its page", "GET", "/", {"Accept": "text/html"}, 200),
        ("the node describes its interface", "GET", "/v1/openapi.json", {"Accept": "*/*"}, 200),
        ("another Host is refused", "GET", "/v1/status", {"Host": "evil.example"}, 403),
        ("another Origin is refused", "GET", "/v1/status", {"Origin": "http://evil.example"}, 403),
        ("the status needs the token", "GET", "/v1/status", {"Accept": "*/*"}, 401),
        ("nobody pays over TCP", "POST", f"/v1/pay?to={name}&amount=5",
         {"Authorization": "Bearer " + token}, 404),
    ]:
        lab.verify(check, request(node.http, method, path, headers=headers)[0] == status)
    lab.verify("absurd amounts are refused at once",
               all(node.enr("pay", name, amount).exits(1, "^Refused")
                   for amount in (2**64 - 1, 2**63, 4 * 10**17)))
    lab.verify("an amount cannot be negative", all(
        node.enr(*command, -5).exits(2, "^enr: '-5': an amount cannot be negative")
        for command in (["pay", name], ["reserve", name], ["pay"], ["price", name, name])))
    lab.verify("all gates are open", node.enr("gates").says("All gates are open"))
    top = lab.spawn(ENR, "status", "top", "--config", node.config)
    lab.verify("enr status top shows who is there",
               until(lambda: top.result().says(r"^\S+ +Alive +member ")))
    top.stop()


def full_disk_and_strangers(lab, node, name):
    resource.prlimit(node.process.pid, resource.RLIMIT_FSIZE, (100, -1))
    lab.verify("nothing is acknowledged while the disk is full",
               node.enr("pay", name, 25).exits(3, "outcome is unknown")
               and reports(node, "acknowledges no entries"))
    resource.prlimit(node.process.pid, resource.RLIMIT_FSIZE, (-1, -1))
    lab.verify("writes resume when the disk has space again", reports(node, "writable again"))
    address = ("127.0.0.1", node.port)
    with contextlib.ExitStack() as stack:
        datagrams = stack.enter_context(socket.socket(type=socket.SOCK_DGRAM))
        for size in range(0, 3000, 3):
            datagrams.sendto(os.urandom(size), address)
        silent = [stack.enter_context(socket.create_connection(address)) for _ in range(300)]
        for connection in silent[::2]:
            with contextlib.suppress(OSError):
                connection.sendall(b"ENR\x02" + os.urandom(5000))
        node.let_run(1)
    lab.verify("payments succeed despite hostile traffic",
               until(lambda: node.enr("pay", name, 25).succeeds()))


def backups(lab, first, second):
    backup = lab.path("backup")
    lab.verify("a running node is copied", first.enr("backup", backup).succeeds()
               and enr("log", "verify", "--config", backup / "enr.toml").succeeds())
    first.stop()
    lab.verify("a backup is not restored on a node that has peers",
               first.enr("restore", backup).exits(2, "this node has peers"))
    second.stop()
    lab.verify("replaying the recorded inputs reproduces the state",
               enr("replay", second.path("record")).succeeds(", as it was$"))
    shutil.rmtree(first.path("logs"))  # with the other node's certificate
    flip_a_bit(first.path("ledger.wal"))
    lab.verify("a damaged node that is alone does not start",
               first.enr("node").exits(2, "node.start_failed: This is the only node"))
    lab.verify("a single node recovers from a backup",
               first.enr("restore", backup).succeeds() and first.start()
               and until(lambda: first.state()["credits"]["amount"] == 2000000))
    first.stop()


with scenario() as lab:
    kills = int(os.environ.get("KILLS", 4))  # KILLS=1000 runs a longer test
    ports = [lab.port() for _ in range(6)]
    lab.verify("nodes are killed, and no confirmed payment is lost",
               enr("up", "--nodes", 3, "--port", ports[0], "--kill", kills,
                   seconds=60 * kills + 120).succeeds("No confirmed payment was lost"))
    market(lab, corruption(lab))
    first, second, name = growth(lab)
    requests(lab, first, name)
    full_disk_and_strangers(lab, first, name)
    backups(lab, first, second)
    valid = second.read("enr.toml").decode()
    for error, pattern, replacement in INVALID_CONFIGURATIONS:
        second.write("wrong.toml", re.sub(pattern, replacement, valid, flags=re.M))
        result = enr("node", "--config", second.path("wrong.toml"))
        lab.verify(f"wrong.toml:{error}", result.exits(2, re.escape(f"wrong.toml:{error}")))
