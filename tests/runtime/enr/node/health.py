# RUN
# CHECKS: 3
# WAITS: the nodes measure real memory and CPU time
# LONG
# NEEDS: enr:node
"""What real nodes measure about themselves and their peers, and what follows from it."""
import json
import pathlib
import re

from lab import check, expect, main, until
from security.peer import Member


def resident_bytes(node):
    text = pathlib.Path(f"/proc/{node.process.pid}/status").read_text()
    return int(re.search(r"VmRSS:\s+(\d+)", text).group(1)) * 1024


def entropy(node, dimension):
    return node.metric("entropy", f'"{dimension}"')


def market(node):
    return json.loads(node.request("GET", "/v1/market")[1])["markets"]["Cpu"]


@check
def entropy_is_measured_and_widens_the_quote(lab):
    a, b, c = lab.network(3)
    # Memory alone contributes 1 for every 10 MB, and a log contributes 1.5 when it is full.
    expect(until(lambda: entropy(a, "compute") >= min(10, resident_bytes(a) / 1e7)),
           "compute entropy is less than its memory term")
    before = entropy(a, "storage")
    for _ in range(5):
        expect(until(lambda: a.pay(b.id) == "paid"), "a payment fails")
    expect(until(lambda: before + 5 * 1.5 / 4096 <= entropy(a, "storage") < 1),
           "storage entropy does not follow the log")

    for node, side in (a, "ask"), (b, "bid"):
        result = node.enr(side, "cpu", "1", "500")
        expect(result.returncode == 0, result.output)
    # One hop has an entropy of at least 0.1, which adds 2% to the base spread of 1%.
    quote = expect(until(lambda: market(a)["quote"]), "there is no quote")
    expect(375 <= quote["bid"]["amount"] <= 492 and 508 <= quote["ask"]["amount"] <= 625, str(quote))
    expect(until(lambda: "suggested prices: bid " in a.enr("market").output), "enr market has no quote")

    expect(until(lambda: entropy(a, "temporal") < 1), "a healthy node has temporal entropy")
    b.kill()
    c.kill()
    expect(until(lambda: a.state()["entropy"]["temporal"] >= 2), "the lost quorum does not count")
    expect(re.search(r"and [2-9]\.\d \(temporal\)", a.enr("status", "-v").output), "enr status omits it")


def accuse_falsely(lab, septal):
    """Returns a node, and a member whose health score there is 0.3 × (1 − 0.63) = 0.111."""
    node = lab.found(f'\n[septal]\ncheck_interval = "200ms"\n{septal}\n')
    member = Member.join(lab, [node])
    gradient = dict.fromkeys(["cpu_available", "memory_available", "gpu_available", "storage_available",
                              "bandwidth_available", "credit_balance"], 0.5)
    claim = {"nexus": member.id, "region": 0, "gradient": gradient, "sources": []}
    claim["proof"] = member.sign("AGGREGATE", member.pack_message("economy", {"Aggregate": claim}))
    member.send_frame(node, "economy", {"Fraud": {"claim": claim, "reports": []}})
    expect(until(lambda: member.id in node.state()["byzantine"]), "the lie is not noticed")
    return node, member


@check
def a_gate_closes_if_the_health_score_reaches_the_threshold(lab):
    node, member = accuse_falsely(lab, "isolation_threshold = 0.11")
    expect(until(lambda: node.buy(member.id) == "gate_closed" and node.accepts(member)),
           "the node still buys from the member")


@check
def a_gate_stays_open_below_the_threshold(lab):
    node, member = accuse_falsely(lab, "isolation_threshold = 0.12")
    node.let_run(3)
    expect(until(lambda: not node.state()["closed_gates"], 30), "the gate is closed")


main()
