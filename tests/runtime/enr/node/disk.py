# RUN
# CHECKS: 3
# LONG
# SIMULATED
# NEEDS: enr:node sqlite3
"""The write-ahead log and the SQL export stay bounded, however many payments a node writes."""
import re

from lab import run, scenario, until

BATCHES, PAYMENTS = 1500, 1000

with scenario() as lab:
    nodes = payer, payee = lab.up(2, "--balance", 10**9, "--seconds", 1, "--idle")
    for node in nodes:
        config = node.read("enr.toml").decode()
        node.write("enr.toml", re.sub(r"(?m)^history_mb = .*", "history_mb = 10", config))
        lab.require("the node starts", node.start())
    body, largest = f"{payee.id} 1\n" * PAYMENTS, 0
    for _ in range(BATCHES):
        # A node refuses payments until the first election.
        lab.require("a batch is paid",
                    until(lambda: payer.post("/v1/payments", body)["status"] == "paid"))
        largest = max(largest, payer.path("ledger.wal").stat().st_size)
    lab.verify("the log stays small", largest < BATCHES * len(body) * 2 // 3)

    export = payer.path("ledger.sqlite")
    row = rf"^{payee.id}\|{lab.require('the ledger can be read', payer.credits(payee))}$"
    lab.require("the export catches up",
                until(lambda: run("sqlite3", export, "SELECT * FROM accounts").says(row)))
    lab.verify("the file for queries stays small", export.stat().st_size <= 10_000_000)
    lab.verify("it has the latest orders", until(
        lambda: int(run("sqlite3", export, "SELECT count(*) FROM requests").stdout) > 50))
