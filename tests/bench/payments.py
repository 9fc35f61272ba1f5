"""Measures payments per second beside other programs, all with the same durability. Used by
payments.sh, which describes the conditions.

usage: payments.py COMMAND...
  enr ENR NODES BATCH CONNECTIONS [follower]   a network of enr
  etcd FOLDER BATCH CONNECTIONS                three members of etcd
  postgresql FOLDER BIN BATCH CONNECTIONS      a server and two copies of it
  sqlite FOLDER BATCH                          one file
"""
import base64
import json
import os
import re
import selectors
import shutil
import socket
import sqlite3
import subprocess
import sys
import time
import urllib.request

SECONDS = float(os.environ.get("BENCH_SECONDS", "5"))
PORT = 8500 + os.getpid() % 1000 * 20


def report(name, batch, times, passed):
    times.sort()
    if not times:
        sys.exit(f"{name}: no payment was confirmed")
    print(f"  {name:<34} {len(times) * batch / passed:>9,.0f}   {times[len(times) // 2] * 1000:>6.1f} ms"
          f"   {times[len(times) * 99 // 100] * 1000:>6.1f} ms")


def connect(address):
    """Connects to a TCP port on loopback, or to the path of a Unix socket."""
    if isinstance(address, str):
        one = socket.socket(socket.AF_UNIX)
        one.connect(address)
    else:
        one = socket.create_connection(("127.0.0.1", address))
        one.setsockopt(socket.IPPROTO_TCP, socket.TCP_NODELAY, 1)
    return one


def exchange(address, requests, good):
    """Sends one request after the other on each connection. Returns the times until the answers."""
    selector = selectors.DefaultSelector()
    for request in requests:
        one = connect(address)
        selector.register(one, selectors.EVENT_READ, [time.perf_counter(), request])
        one.sendall(request)
    start, times = time.perf_counter(), []
    while time.perf_counter() < start + SECONDS:
        for key, _ in selector.select(1):
            answer = key.fileobj.recv(65536)
            now = time.perf_counter()
            if good in answer:
                times.append(now - key.data[0])
            elif not answer:
                sys.exit("the server has closed the connection")
            key.data[0] = now
            key.fileobj.sendall(key.data[1])
    return times, time.perf_counter() - start


def post(port, path, body):
    return (f"POST {path} HTTP/1.1\r\nHost: 127.0.0.1:{port}\r\n"
            f"Content-Length: {len(body)}\r\n\r\n{body}").encode()


def measure_enr(enr, nodes, batch, connections, follower=""):
    nodes, batch, connections = int(nodes), int(batch), int(connections)
    # A single node needs another one to pay, which then gives its vote away.
    up = subprocess.Popen(
        [enr, "dev", "up", "--nodes", str(max(nodes, 2)), "--port", str(PORT), "--seconds", str(int(SECONDS) + 30),
         "--keep", "--idle", "--balance", "1000000000000"], stdout=subprocess.PIPE, text=True)
    port = int(re.search(r"127\.0\.0\.1:(\d+)/", up.stdout.readline()).group(1))
    folder = up.stdout.readline().split()[-1]
    ports = [PORT + 2 * i + 1 for i in range(max(nodes, 2))]
    if nodes == 1:
        subprocess.run([enr, "admin", "drain", "--config", f"{folder}/node2/enr.toml"], check=True, stdout=subprocess.DEVNULL)
        port = ports[0]
    elif follower:
        port = next(one for one in ports if one != port)
    home = f"{folder}/node{ports.index(port) + 1}"
    status = json.loads(subprocess.check_output([enr, "status", "--json", "--config", f"{home}/enr.toml"]))
    payee = next(peer["id"] for peer in status["peers"] if peer["id"] != status["id"])
    request = post(port, "/v1/payments", f"{payee} 1\n" * batch)
    times, passed = exchange(f"{home}/enr.sock", [request] * connections, b'"paid"')
    up.terminate()
    up.wait()
    shutil.rmtree(folder)
    how = "signed one by one" if follower else f"batches of {batch:,}"
    report(f"enr, {how}", batch, times, passed)


def measure_etcd(folder, batch, connections):
    batch, connections = int(batch), int(connections)
    peers = ",".join(f"m{i}=http://127.0.0.1:{PORT + 10 + i}" for i in range(3))
    members = [subprocess.Popen(
        ["etcd", "--name", f"m{i}", "--data-dir", f"{folder}/m{i}", "--initial-cluster", peers,
         "--listen-peer-urls", f"http://127.0.0.1:{PORT + 10 + i}",
         "--initial-advertise-peer-urls", f"http://127.0.0.1:{PORT + 10 + i}",
         "--listen-client-urls", f"http://127.0.0.1:{PORT + i}",
         "--advertise-client-urls", f"http://127.0.0.1:{PORT + i}", "--max-txn-ops", str(batch + 1),
         "--log-level", "error"], stderr=subprocess.DEVNULL) for i in range(3)]
    try:
        leader = None
        for _ in range(100):
            time.sleep(0.2)
            try:
                for i in range(3):
                    with urllib.request.urlopen(urllib.request.Request(
                            f"http://127.0.0.1:{PORT + i}/v3/maintenance/status", b"{}"), timeout=2) as answer:
                        status = json.load(answer)
                    if status.get("leader") == status["header"]["member_id"]:
                        leader = PORT + i
            except OSError:
                continue
            if leader:
                break
        if not leader:
            sys.exit("etcd does not start")

        def put(who, i):
            key = base64.b64encode(f"payment/{who}/{i}".encode()).decode()
            return {"requestPut": {"key": key, "value": base64.b64encode(b"566ffc05566ffc05 1").decode()}}
        requests = [post(leader, "/v3/kv/txn", json.dumps({"success": [put(who, i) for i in range(batch)]}))
                    for who in range(connections)]
        times, passed = exchange(leader, requests, b'"succeeded":true')
    finally:
        for member in members:
            member.terminate()
        for member in members:
            member.wait()
    report(f"etcd, transactions of {batch:,}", batch, times, passed)


def measure_sqlite(folder, batch):
    batch = int(batch)
    file = sqlite3.connect(f"{folder}/ledger.sqlite", isolation_level=None)
    file.executescript("PRAGMA journal_mode = WAL; PRAGMA synchronous = FULL;"
                       "CREATE TABLE accounts (node TEXT PRIMARY KEY, credits INTEGER) WITHOUT ROWID;"
                       "INSERT INTO accounts VALUES ('a', 1000000000000), ('b', 0);")
    start, times = time.perf_counter(), []
    while time.perf_counter() < start + SECONDS:
        begin = time.perf_counter()
        file.execute("BEGIN IMMEDIATE")
        file.executemany("UPDATE accounts SET credits = credits + ? WHERE node = ?", [(1, "b")] * batch)
        file.execute("UPDATE accounts SET credits = credits - ? WHERE node = 'a'", (batch,))
        file.execute("COMMIT")
        times.append(time.perf_counter() - begin)
    report(f"SQLite, transactions of {batch:,}", batch, times, time.perf_counter() - start)


def measure_postgresql(folder, bin, batch, connections):
    batch, connections = int(batch), int(connections)
    env = dict(os.environ, PGHOST=folder, PGDATABASE="postgres", PGUSER="bench")

    def run(*command, port=PORT, **options):
        # PostgreSQL does not run as root.
        command = [f"{bin}/{command[0]}", *command[1:]]
        if os.getuid() == 0:
            command = ["setpriv", "--reuid=postgres", "--regid=postgres", "--clear-groups", *command]
        return subprocess.run(command, check=True, env=dict(env, PGPORT=str(port)), cwd=folder,
                              stdout=subprocess.DEVNULL if "capture_output" not in options else None,
                              stderr=None if "capture_output" in options else subprocess.DEVNULL, **options)

    def start(name, port, settings):
        with open(f"{folder}/{name}/postgresql.auto.conf", "a") as file:
            file.write(f"port = {port}\nlisten_addresses = ''\nunix_socket_directories = '{folder}'\n{settings}\n")
        run("pg_ctl", "-D", f"{folder}/{name}", "-l", f"{folder}/{name}.log", "-w", "start")

    servers = []
    try:
        run("initdb", "-D", f"{folder}/s0", "-U", "bench", "-A", "trust")
        start("s0", PORT, "synchronous_commit = on\nmax_wal_senders = 8")
        servers.append("s0")
        for i in (1, 2):
            run("pg_basebackup", "-D", f"{folder}/s{i}", "-R", "-X", "stream")
            start(f"s{i}", PORT + i, f"cluster_name = 's{i}'\nprimary_conninfo = 'host={folder} port={PORT} "
                  f"user=bench application_name=s{i}'")
            servers.append(f"s{i}")
        # Together with the server itself, one copy is a majority of three.
        run("psql", "-c", "ALTER SYSTEM SET synchronous_standby_names = 'ANY 1 (s1, s2)'")
        run("psql", "-c", "SELECT pg_reload_conf()")
        run("psql", "-c", "CREATE TABLE accounts (node int PRIMARY KEY, credits bigint);"
            "CREATE TABLE payments (payer int, payee int, amount bigint);"
            "INSERT INTO accounts SELECT n, 1000000000 FROM generate_series(0, 99) n")
        with open(f"{folder}/batch.sql", "w") as file:
            file.write(f"""\\set a :client_id * 2
\\set b :client_id * 2 + 1
BEGIN;
INSERT INTO payments SELECT :a, :b, 1 FROM generate_series(1, {batch});
UPDATE accounts SET credits = credits + {batch} WHERE node = :b;
UPDATE accounts SET credits = credits - {batch} WHERE node = :a;
END;
""")
        run("pgbench", "-n", "-M", "prepared", "-f", f"{folder}/batch.sql", "-c", str(connections), "-T",
            str(int(SECONDS)), "-l", "--log-prefix", f"{folder}/times")
        times = [int(line.split()[2]) / 1e6 for name in os.listdir(folder) if name.startswith("times")
                 for line in open(f"{folder}/{name}")]
    finally:
        for name in reversed(servers):
            run("pg_ctl", "-D", f"{folder}/{name}", "-m", "immediate", "stop")
    report(f"PostgreSQL, transactions of {batch:,}", batch, times, SECONDS)


globals()["measure_" + sys.argv[1]](*sys.argv[2:])
