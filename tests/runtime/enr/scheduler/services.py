# RUN
# CHECKS: 9
# LONG
# WAITS: it runs Unbound in the sandbox
# NEEDS: enr:node namespaces unbound
"""Runs a real DNS resolver as a service on two machines (network namespaces). When the first
replica is overloaded, the scheduler starts a second one on the other machine, which keeps serving
after the first machine dies."""
import pathlib

from lab import scenario, until

DNS = pathlib.Path(__file__).with_name("dns.py")
FIRST, SECOND = "10.0.0.1:5353", "10.0.0.2:5353"


def service(machine):
    """Writes the resolver's configuration, and returns the node's settings."""
    (machine.home / "unbound.conf").write_text(f"""
server:
    interface: {machine.address}
    port: 5353
    access-control: 10.0.0.0/24 allow
    do-daemonize: no
    username: ""
    chroot: ""
    directory: "{machine.home}"
    pidfile: ""
    use-syslog: no
    logfile: "{machine.home}/unbound.log"
    local-zone: "fleet.local." static
    local-data: "host.fleet.local. A 10.9.8.7"
remote-control:
    control-enable: no
""")
    return f"""
[[services]]
name = "dns"
command = ["unbound", "-d", "-c", "{machine.home}/unbound.conf"]
port = 5353
cpu_millicores = 20 # so that a small load is too much
isolate = false # writes to the home directory
on_change = ["sh", "-c", 'echo "$@" >>{machine.home}/changed', "sh"]
"""


def addresses(node):
    return sorted(node.read("dns.addresses").decode().split())


def answers(*servers):
    return two.run("python3", DNS, "ask", *servers).succeeds()


with scenario(on_machines=True) as lab:
    one, two = lab.machine(), lab.machine()
    first = lab.found(service(one), machine=one)
    lab.verify("the first machine runs the server", until(lambda: addresses(first) == [FIRST]))
    lab.verify("it answers", until(lambda: answers(FIRST)))
    second = lab.member(first, service(two), machine=two)
    lab.verify("the second machine knows where it is, and runs none",
               until(lambda: addresses(second) == [FIRST]))

    flood = two.spawn("python3", DNS, "flood", FIRST, 600)
    lab.verify("pressure is noticed", until(lambda: first.has_logged("service.overloaded")))
    lab.verify("the others are asked, and one can take it", until(
        lambda: first.has_logged("service.searching") and first.has_logged("service.placed")))
    lab.verify("both servers are listed", until(lambda: addresses(first) == [FIRST, SECOND]))
    flood.stop()
    lab.verify("a program is told the addresses", until(lambda: [FIRST, SECOND] in (
        sorted(line.split()) for line in (two.home / "changed").read_text().splitlines())))
    lab.require("the second server answers", until(lambda: answers(SECOND)))

    one.kill()
    # A client that has the list gets an answer at its second try.
    lab.verify("the first machine is killed, and the other one answers",
               until(lambda: answers(FIRST, SECOND)))
    lab.verify("the dead one is not listed any more", until(lambda: addresses(second) == [SECOND]))
