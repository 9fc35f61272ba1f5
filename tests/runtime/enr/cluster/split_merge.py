# RUN
# CHECKS: 7
# SIMULATED
# LONG
# SLOW
# NEEDS: enr:node
"""A region of eight nodes splits. The new region survives a power cut, is found by a node that
joins later, and merges back once it has become too small."""
from cluster.common import start_all
from lab import pay_each_other, scenario, until

CHILD = 2**32


def is_in(observer, node, region):
    return observer.peer(node.id)["region"] == region


def owns(observer, node):
    """Returns a node's credits in the ledger of its region."""
    return observer.json("balance", node.id)["balances"][node.id]["total"]


def gets(observer, node, credits):
    return until(lambda: owns(observer, node) >= credits)


def pays(payer, payee, amount):
    return until(lambda: payer.pays(payee, amount))


with scenario(on_machines=True) as lab:
    first = lab.found(options=["--max-leaves", 6, "--min-leaves", 3, "--merge-delay", 5])
    for number in range(2, 8):
        lab.require(f"node {number} joins", pays(first, lab.member(first), 10000))
        if number == 5:
            lab.require("the first five nodes vote", until(lambda: first.has_voters(5)))
    lab.member(first)
    _, second, _, _, fifth, sixth, seventh, eighth = lab.nodes
    moved = [sixth, seventh, eighth]

    for observer in lab.nodes:
        lab.require("each node learns of the split",
                    until(lambda: all(is_in(observer, one, CHILD) for one in moved))
                    and is_in(observer, fifth, 0))
    lab.verify("three nodes found a new region with their credits",
               until(eighth.is_voter) and gets(first, sixth, 9000) and pays(sixth, seventh, 100))
    lab.verify("payments cross between the two regions",
               pays(first, eighth, 5000) and gets(first, eighth, 5000)
               and pays(eighth, second, 1000) and gets(eighth, second, 10900))
    lab.verify("'enr admin log verify' and 'enr admin backup' find the log of the new region",
               seventh.enr("log", "verify").succeeds("records are valid")
               and seventh.enr("backup", lab.path("backup")).succeeds()
               and any(lab.path("backup").glob("ledger*.wal")))

    for node in moved:
        node.kill()
    eighth.path("voters").unlink()
    start_all(lab, moved)
    lab.verify("the new region restarts, also on a node that has lost its certificates",
               until(lambda: eighth.state()["region"] == CHILD and eighth.is_voter())
               and pay_each_other(seventh, eighth))

    late = lab.member(first)
    lab.verify("a node that joins later finds the new region",
               until(lambda: is_in(late, seventh, CHILD)) and pays(seventh, late, 500)
               and gets(late, late, 500) and pays(late, seventh, 100))

    # Six live nodes fit into one region, and the new region has fewer than three leaves.
    before = until(lambda: owns(first, sixth))
    for node in late, fifth, sixth:
        node.stop()
    lab.verify("the regions merge", until(lambda: is_in(first, seventh, 0))
               and until(lambda: seventh.state()["region"] == 0) and pay_each_other(seventh, first))
    lab.verify("a node that has missed the merge finds its credits",
               sixth.start() and until(lambda: sixth.state()["region"] == 0)
               and gets(sixth, sixth, before) and pays(sixth, first, 1))
