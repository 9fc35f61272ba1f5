# RUN
# CHECKS: 14
# SIMULATED
# LONG
# NEEDS: enr:node
"""Every node can read balances and order books. A node that is cut off refuses to, unless it is
asked for a stale read, whose age it states."""
from lab import scenario, until


def reads(reader, condition, *options):
    """Calls condition(source, total, age_ms) for node 3's balance, as `reader` reports it."""
    found = reader.json("balance", third.id, *options)
    return found and condition(found["source"], found["balances"][third.id]["total"],
                               found.get("age_ms"))


with scenario(on_machines=True) as lab:
    nodes = first, second, third, leaf = lab.network(4)
    lab.require("node 4 has no replica of the ledger", not leaf.is_voter())
    paid = 1000
    for number, node in enumerate(nodes, 1):
        lab.require("node 3 is paid", until(lambda: first.pays(third, 10)))
        paid += 10
        lab.verify(f"node {number} reads the latest payment",
                   until(lambda: reads(node, lambda source, *_: source == "leader"))
                   and reads(node, lambda _, total, age: total == paid and age == 0))
    lab.verify("a node without a replica reads the order books",
               second.enr("ask", "gpu", 2, 7).succeeds()
               and leaf.enr("market").succeeds("ask +2 units"))
    lab.verify("an unknown region is an error",
               leaf.enr("balance", "--region", 9).fails("no region 9"))
    lab.require("node 3 catches up", until(
        lambda: reads(third, lambda _, total, age: total == paid and age is not None, "--stale")))
    lab.verify("a node without a replica has a stale copy with an age", until(lambda: reads(
        leaf, lambda source, total, age: (source, total) == ("snapshot", paid) and age is not None,
        "--stale")) and leaf.enr("status", "-v").succeeds("It has 1000 credits, according to .* s old"))
    lab.verify("it has no copy of the order books",
               leaf.enr("market", "--stale").fails("only the voters"))

    third.machine.isolate()
    lab.require("the majority goes on", until(lambda: first.pays(second, 500)))
    lab.verify("a node that is cut off refuses to show balances",
               third.enr("balance").fails("unreachable", "--stale"))
    lab.verify("and to show the order books", third.enr("market").fails())
    # Each refusal took five seconds.
    lab.verify("a stale read reports an age that covers the partition", reads(
        third, lambda source, total, age: source != "leader" and total == paid and age >= 9000,
        "--stale"))
    lab.verify("the text of a stale read states its age", third.enr("balance", "--stale").succeeds(
        f"^{second.id} +1000 ", r"^Stale read: .* is up to \d+ s old"))
    lab.verify("the status states the age too",
               third.enr("status", "-v").succeeds(r"credits, according to .* \d\d s old")
               and third.status()["ledger"]["age_ms"] >= 9000)

    third.machine.reconnect()
    result = until(lambda: (attempt := third.enr("balance")).succeeds() and attempt)
    lab.verify("the first read after the partition has the missed payment",
               result and result.says(f"^{second.id} +1500 "))
