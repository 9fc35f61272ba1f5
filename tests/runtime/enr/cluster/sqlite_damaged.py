# RUN
# CHECKS: 3
# SIMULATED
# LONG
# NEEDS: enr:node
"""After a power cut, ledger.sqlite starts with garbage. It is only a copy, and is never synced."""
import contextlib
import sqlite3

from cluster.common import damage
from lab import scenario, until


def has_balance():
    with contextlib.closing(sqlite3.connect(export)) as database:
        with contextlib.suppress(sqlite3.Error):
            return (node.id, 1000) in database.execute("SELECT * FROM accounts")


with scenario(on_machines=True) as lab:
    node = lab.network(3)[2]
    node.kill()
    export = node.path("ledger.sqlite")
    for journal in export.parent.glob("ledger.sqlite-*"):
        journal.unlink()
    damage(export, 0, 4096)
    lab.verify("the node starts", node.start())
    lab.verify("it moves the file aside and logs that",
               node.read("ledger.sqlite.damaged") and "ledger.sqlite was damaged" in node.log())
    lab.verify("the new file has the balances", until(has_balance))
