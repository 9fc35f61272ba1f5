"""See idle.sh."""
import json
import os
import pathlib
import re
import shutil
import time

from lab import Lab, expect, request, until
from sizes import pick

SECONDS, SETTLING_S = int(os.environ.get("BENCH_SECONDS", pick(60, 1))), pick(25, 1)
PRIMARY = '[[services]]\nname = "db"\ncommand = ["sleep", "99999"]\nport = 5432\nprimary = true\nisolate = false\n'


def loopback_bytes():
    return int(re.search(r"lo:\s*(\d+)", pathlib.Path("/proc/net/dev").read_text())[1])


def counters(pid):
    """Returns the CPU time in s, the wake-ups, the traffic of one of three nodes, and the disk writes."""
    tasks = list(pathlib.Path(f"/proc/{pid}/task").iterdir())
    cpu_ns = sum(int((task / "schedstat").read_text().split()[0]) for task in tasks)
    wakeups = sum(int(re.search(r"^voluntary_ctxt_switches:\s*(\d+)", (task / "status").read_text(), re.M)[1])
                  for task in tasks)
    written = int(re.search(r"^write_bytes: (\d+)", pathlib.Path(f"/proc/{pid}/io").read_text(), re.M)[1])
    return cpu_ns / 1e9, wakeups, loopback_bytes() / 3e6, written / 1e6


def measure(name, pid):
    time.sleep(SETTLING_S)
    before = counters(pid)
    time.sleep(SECONDS)
    cpu, wakeups, traffic, written = ((new - old) * 3600 / SECONDS for old, new in zip(before, counters(pid)))
    print(f"  {name:<20} {cpu:5.1f} s CPU  {wakeups:>9,.0f} wake-ups  {traffic:5.1f} MB of traffic  {written:6.2f} MB written", flush=True)


def enr_follower(lab, settings):
    nodes = lab.network(3, settings)
    return next(node for node in nodes if not node.is_leader()).process.pid


def etcd_follower(lab):
    ports = [(lab.port(), lab.port()) for _ in range(3)]
    peers = ",".join(f"m{i}=http://127.0.0.1:{peer}" for i, (peer, _) in enumerate(ports))
    members = [lab.spawn("etcd", "--name", f"m{i}", "--data-dir", lab.path(f"m{i}"), "--initial-cluster", peers,
                         *(word for flag, port in (("listen-peer", peer), ("initial-advertise-peer", peer),
                                                   ("listen-client", client), ("advertise-client", client))
                           for word in (f"--{flag}-urls", f"http://127.0.0.1:{port}")))
               for i, (peer, client) in enumerate(ports)]

    def find():
        for member, (_, client) in zip(members, ports):
            status = json.loads(request(client, "POST", "/v3/maintenance/status", "{}")[1])
            if status.get("leader") not in (None, status["header"]["member_id"]):
                return member.pid
    return expect(until(find), "etcd has no follower")


for name, start in (("enr", lambda lab: enr_follower(lab, "")),
                    ("enr with a primary", lambda lab: enr_follower(lab, PRIMARY)), ("etcd", etcd_follower)):
    if name == "etcd" and not shutil.which("etcd"):
        print("  etcd: skipped, it is not installed (etcd-server)")
        continue
    lab = Lab()
    try:
        measure(name, start(lab))
    finally:
        lab.close()
        shutil.rmtree(lab.directory)
