# RUN
# CHECKS: 8
# WAITS: it uses the kernel's NAT
# LONG
# NEEDS: enr:node namespaces nft
"""Nodes 2 and 3 are behind separate NATs that forward no port, and have the same private address.
Only node 1 is reachable, and relays between them."""
import time

from paths.common import path_is
from lab import ENR, TIMEOUT_S, pay_each_other, scenario, until

RATE_KB, BROADCASTS = 30, 150


def join_behind_nat(voters):
    machine = lab.machine(plugged=False)
    machine.plug_behind(lab.machine(), "192.168.1", "masquerade random")
    node = lab.member(public, machine=machine)
    lab.require("a node learns the voters", until(lambda: node.has_voters(voters)))
    return node


def is_relayed(source, target):
    entry = path_is(second, source, target, "Relay")
    return entry["via"] == public.id and entry["rtt_us"] > 0


def disturbances():
    """Counts the elections and the suspicions. It omits the elections that a leader has asked for,
    because the ranking of the voters follows their load. It also omits the public node, which is
    draining and may leave the Raft group at any time."""
    terms, logs = [node.metric("raft_term") for node in hidden], [node.log() for node in hidden]
    return (max(terms) - sum(log.count("raft.leader_transfer") for log in logs),
            sum(log.count("member.suspect") for log in logs))


with scenario(on_machines=True) as lab:
    public = lab.found(start=False)
    public.set_gossip("relay_kb_per_s", RATE_KB)
    lab.require("the founder starts", public.start())
    hidden = second, third = join_behind_nat(1), join_behind_nat(3)
    lab.verify("the public node learns the addresses of the NATs",
               all(until(lambda: path_is(public, public, node, "Udp")) for node in hidden))
    lab.verify("the nodes behind the NATs reach each other through the public node",
               until(lambda: is_relayed(second, third))
               and until(lambda: is_relayed(third, second)))

    began, before = time.monotonic(), public.metric("relayed_bytes_total")
    for _ in range(BROADCASTS):
        second.request("POST", "/v1/broadcast", bytes(1000))
    lab.verify("a burst above the relay's rate arrives completely",
               until(lambda: third.status()["broadcasts"][-1]["number"] == BROADCASTS))
    relayed = public.metric("relayed_bytes_total") - before
    # Two seconds allow for the full token bucket. A slow machine only raises the limit.
    limit = (time.monotonic() - began + 2) * RATE_KB * 1000 + 30000
    print(f"# relayed {relayed:.0f} bytes; the limit is {limit:.0f}")
    lab.verify("the relay limits the rate", BROADCASTS * 1000 <= relayed <= limit)

    lab.verify("they pay each other while one of them leads",
               all(until(lambda: public.pays(node, 1000)) for node in hidden)
               and public.enr("drain").succeeds()
               and until(lambda: second.state()["nexus"] in (second.id, third.id))
               and pay_each_other(second, third))

    # Each measurement sends several seconds' worth of the relay's rate.
    calm, payments = disturbances(), []
    doctors = [second.machine.spawn(ENR, "doctor", third.id),
               third.machine.spawn(ENR, "doctor", second.id)]

    def pay_while_measuring():
        payments.append(second.pays(third) and third.pays(second))
        return not any(doctor.runs() for doctor in doctors)

    lab.require("the measurements end", until(pay_while_measuring, 2 * TIMEOUT_S))
    after = disturbances()
    print(f"# elections and suspicions: {calm} before, {after} after; "
          f"{payments.count(False)} failed payments")
    lab.verify(
        "byte streams that saturate the relay cause no suspicion, election or failed payment",
        after[0] <= calm[0] and after[1] == calm[1] and all(payments))
    lab.verify("enr doctor measures the throughput of a relayed path",
               all(doctor.result().says("^Throughput: [0-9.]* Mbit/s") for doctor in doctors))
    lab.verify("enr doctor names the relay", doctors[0].result().succeeds("relayed by"))
