# RUN
# CHECKS: 3
# SIMULATED
# LONG
# NEEDS: enr:node
"""A member tries to frame the nexus, and to control where services run."""
import time

from lab import check, expect, leader, main, until
from security.peer import Member, Refused

RESOURCES = ["cpu_available", "memory_available", "gpu_available", "storage_available",
             "bandwidth_available", "credit_balance"]
SERVICE = '\n[[services]]\nname = "dns"\ncommand = ["sleep", "600"]\nport = 5353\nreplicas = 1\n'


def signed_report(member, free, at):
    report = {"node": member.id, "gradient": dict.fromkeys(RESOURCES, free), "weight": 1.0,
              "timestamp": at}
    report["proof"] = member.sign("REPORT", member.pack_message("economy", {"Report": report}))
    return report


@check
def two_reports_with_the_same_time_do_not_frame_the_nexus(lab):
    """The member sends one report to the nexus, and accuses the nexus with the other. It declares
    itself a poteau-mitan, because leaves do not receive the aggregate."""
    honest = lab.network()
    node = lab.join(honest[0], "\n[nexus]\n", start=False)
    node.write("enr.toml", node.read("enr.toml").decode().replace('"Leaf"', '"PoteauMitan"'))
    member = Member(node)
    member.mute("economy")
    member.listen()
    sent = []

    def aggregate_of_own_report():
        sent.append({"ms": int(time.time() * 1000)})
        report = signed_report(member, 0.0, sent[-1])
        member.send_frame(leader(honest), "economy", {"Report": report})
        time.sleep(1)  # the rate limit of reports
        for _, message in member.take_frames("economy"):
            for source in message.get("Aggregate", {}).get("sources", []):
                if source["node"] == member.id and source["at"] in sent:
                    return message["Aggregate"], source["at"]
        return None

    claim, at = expect(until(aggregate_of_own_report), "no aggregate contains the report")
    fraud = {"Fraud": {"claim": claim, "reports": [signed_report(member, 1.0, at)]}}
    with Refused(honest, "invalid"):
        for node in honest:
            member.send_frame(node, "economy", fraud)
    for node in honest:
        expect(claim["nexus"] not in node.state()["byzantine"], "the honest nexus is Byzantine")
        expect(member.id in node.state()["byzantine"], "the reporter is not marked as Byzantine")


def replicas(node):
    return node.read("dns.addresses").decode().splitlines()


@check
def a_member_cannot_choose_the_address_of_a_service(lab):
    a = lab.found(SERVICE)
    expect(until(lambda: len(replicas(a)) == 1), "the service does not start")
    member = Member.join(lab, [a])
    member.mute("scheduler")
    for address in ("192.0.2.1:53\nany text", "192.0.2.1:53"):
        member.append("addresses", {"addresses": [address]})
    instances = [{"service": "dns", "runs": True, "overloaded": False}]

    def is_accepted():
        """The peer's genuine inventory may still be on its way, and would replace this one."""
        member.send_frame(a, "scheduler",
                          {"Sync": {"version": 2**62, "instances": instances, "failures": []}})
        a.let_run(1)
        return len(replicas(a)) > 1
    expect(until(is_accepted), "the inventory of the test peer is not accepted")
    a.let_run(2)
    expect(replicas(a) == ["127.0.0.1:5353"] * 2, f"dns.addresses has {replicas(a)}")


@check
def a_service_starts_only_after_an_offer(lab):
    nodes = lab.network(settings=SERVICE)
    expect(until(lambda: all(len(replicas(node)) == 1 for node in nodes)),
           "the service does not settle on one replica")
    member = Member.join(lab, nodes)
    starts = sum(node.log().count("service.started") for node in nodes)
    with Refused(nodes, "invalid"):
        for node in nodes:
            member.send_frame(node, "scheduler", {"Assign": {"job": 7, "service": "dns"}})

    # Asking for an offer first must not help either, because no further replica is wanted.
    for node in nodes:
        for kind in ("OfferRequest", "Assign"):
            member.send_frame(node, "scheduler", {kind: {"job": 8, "service": "dns"}})
        member.flush(node)
    now = sum(node.log().count("service.started") for node in nodes)
    expect(starts and now == starts, f"the service was started {now} times, not {starts}")
    expect(all(len(replicas(node)) == 1 for node in nodes), "more than one replica is listed")


main()
