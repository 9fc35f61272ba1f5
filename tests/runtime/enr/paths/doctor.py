# RUN
# CHECKS: 12
# WAITS: it diagnoses the kernel's firewall, refused connections and DNS
# LONG
# NEEDS: enr:node namespaces nft
"""The reachability matrix and enr doctor show what is wrong with the network."""
import re

from paths.common import path_is
from lab import pay_each_other, scenario, until
from lab.payments import ask


def doctor_says(node, peer, code, pattern):
    """Returns the first result of `enr doctor` that has this exit code and this text."""
    return until(lambda: (result := node.enr("doctor", peer.id)).exits(code, pattern) and result)


with scenario(on_machines=True) as lab:
    # Node 3 also announces a host name, which leads to an address that no machine has.
    lab.set_hosts({"pi.example": "10.0.0.77"})
    first, second = lab.network(2)
    third = lab.member(first, options=["--address", "pi.example"])
    lab.require("node 3 takes part", pay_each_other(first, third))

    lab.verify("the matrix shows the paths between other nodes",
               until(lambda: path_is(first, second, third, "Udp")["rtt_us"] > 0)
               and until(lambda: path_is(first, first, third, "Udp"))
               and first.enr("status", "-v").succeeds("udp [0-9.]*ms +udp [0-9.]*ms"))
    result = first.enr("doctor")
    lab.verify("enr doctor finds no problem in a healthy network",
               result.succeeds() and not result.says("^  - ")
               and len(re.findall("direct at 10.0.0.[23]:7946", result.output)) == 2)
    lab.verify("enr doctor measures the throughput to one node",
               first.enr("doctor", second.id).succeeds("^Throughput: [0-9.]* Mbit/s"))
    lab.verify("enr doctor rejects an unknown node",
               first.enr("doctor", "nobody").exits(2, "unknown node"))

    third.machine.drop("input", "ip saddr 10.0.0.2 udp dport 7946")
    lab.verify("a third node sees a one-way cut",
               until(lambda: path_is(first, second, third, "Tcp")["one_way"])
               and path_is(first, first, third, "Udp"))
    lab.verify("enr doctor explains the one-way cut",
               doctor_says(second, third, 0, "those sent to it are lost"))
    lab.verify("enr doctor on the blocking machine names that machine",
               doctor_says(third, second, 0, "incoming UDP on this machine"))

    third.machine.drop("input", "ip saddr 10.0.0.2")
    lab.verify("a running pair moves to a relay",
               until(lambda: path_is(second, second, third, "Relay"))
               and pay_each_other(second, third))
    lab.verify("enr doctor finds the route through the third node", doctor_says(
        second, third, 0, r"Best chain of direct paths: this node -> \S+ -> \S+$"))
    third.machine.drop_nothing()
    lab.verify("the pair returns to the direct path", doctor_says(second, third, 0, "direct at")
               and until(lambda: path_is(third, third, second, "Udp")))

    third.stop()
    result = doctor_says(first, third, 1, "10.0.0.3:7946 refuses TCP connections")
    lab.verify("enr doctor explains that a node is not running", result and not result.says("UDP")
               and ask(first, "GET", "/v1/health")["status"] == "degraded")
    lab.verify("an announced host name is resolved and tried",
               doctor_says(first, third, 1, "10.0.0.77:7946"))
