# RUN
# CHECKS: 5
# SIMULATED
# NEEDS: enr:node
"""A node stops even if a service ignores SIGTERM, and its recording replays with the scheduler."""
import json
import os

from lab import enr, scenario, until

with scenario() as lab:
    pid_file, recording = lab.path("pid"), lab.path("recording")
    node = lab.found(f"""
[[services]]
name = "stubborn\\u001b[2J"
command = ["sh", "-c", "trap '' TERM; echo $$ >{pid_file}; exec sleep 600"]
port = 5353
isolate = false # writes to the lab's directory
""", start=False)
    node.start(environment={"ENR_RECORD": str(recording)})
    pid = until(lambda: int(pid_file.read_text()))
    lab.verify("the service starts", pid)
    [service] = json.loads(node.request("GET", "/v1/services")[1])["services"]
    lab.verify("the API lists the replica", service["name"] == "stubborn\x1b[2J"
               and service["runs_here"] and len(service["addresses"]) == 1)
    status = node.enr("status", "-v").stdout
    lab.verify("enr status escapes control characters",
               r"stubborn\u{1b}[2J" in status and "\x1b" not in status)
    node.stop()
    lab.verify("the node kills the service and exits", node.has_logged("process.killed")
               and node.process.returncode == 0 and not os.path.exists(f"/proc/{pid}"))
    lab.verify("the recording replays to the same state", enr("replay", recording).succeeds())
