# RUN
# CHECKS: 6
# WAITS: it runs WireGuard
# LONG
# NEEDS: enr:node namespaces nft wg wireguard-go tcpdump
"""Two nodes are connected by two WireGuard tunnels with an MTU of 1280. The tunnel in use fails
silently under payments. If MAX_PAUSE_MS is set, as by `make bench`, the pause is checked too."""
import itertools
import os
import socket
import time

from paths.common import path_is
from lab import run, scenario, skip, until
from lab.payments import Payment

# A request of 30 payments does not fit in a datagram, and one of 15 does.
BATCH_SIZES = [1, 1, 15, 1, 1, 30, 1, 1] * 5
SECRET = b"a-broadcast-that-must-stay-private"
MAX_PAUSE_MS = os.environ.get("MAX_PAUSE_MS")
completions = []


def create_tunnel(t):
    """Tunnel T of machine N is the interface wgTN with the address 10.79.T.N, over linkT."""
    machines[0].connect(f"link{t}", machines[1], f"link{t}")
    for machine, other in itertools.permutations(machines):
        n, name = machine.number, f"wg{t}{machine.number}"
        machine.spawn("wireguard-go", "-f", name)
        lab.require("wireguard-go starts",
                    until(lambda: machine.run("wg", "show", name).succeeds()))
        machine.configure(f"""ip address add 10.78.{t}.{n}/24 dev link{t}
            wg set {name} listen-port 5182{t} private-key ~/key \
                peer $(wg pubkey <{other.home}/key) \
                endpoint 10.78.{t}.{other.number}:5182{t} allowed-ips 10.79.{t}.0/24
            ip address add 10.79.{t}.{n}/24 dev {name}
            ip link set {name} up mtu 1280""")
    return machines[0].capture(f"wg{t}1", lab.path(f"capture{t}"))


def tunnel_in_use():
    return int(payer.peer(payee.id)["address"].split(".")[2])


def pay(count):
    lab.require("a batch is paid", until(Payment(payer, payee, 1, count).attempt, interval_s=0.01))
    completions.append(time.monotonic())
    return count


def has_packets(t, expression):
    result = run("sh", "-c", 'tcpdump -Z root -n -r - "$0" <"$1"', expression,
                 lab.path(f"capture{t}"))
    return lab.require("the capture can be read", result.succeeds()) and result.stdout != ""


with scenario(on_machines=True) as lab:
    if not os.path.exists("/dev/net/tun"):
        skip("no /dev/net/tun")
    machines = [lab.machine(plugged=False), lab.machine(plugged=False)]
    for machine in machines:
        machine.configure("umask 077; wg genkey >~/key")
        machine.drop("input", "iifname { link1, link2 } meta l4proto { tcp, udp } th dport 7946")
    captures = {t: create_tunnel(t) for t in (1, 2)}
    payee, payer = lab.network(2, machines=machines)
    lab.require("the payer is funded", until(lambda: payee.pays(payer, 100000)))
    lab.require("the nodes have a direct path", until(lambda: path_is(payer, payer, payee, "Udp")))
    failing = tunnel_in_use()
    payer.request("POST", "/v1/broadcast", SECRET)

    before = lab.require("the ledger can be read", until(lambda: payer.credits(payee)))
    paid = sum(map(pay, BATCH_SIZES))
    failure = machines[0].spawn("nft", f"add rule inet filter input iifname link{failing} drop")
    while failure.runs():
        paid += pay(1)
    paid += sum(map(pay, BATCH_SIZES))
    lab.verify("no payment is lost or applied twice while the tunnel fails",
               failure.returncode == 0 and until(lambda: payer.credits(payee)) == before + paid)
    pause_ms = round(1000 * max(b - a for a, b in itertools.pairwise(completions)))
    print(f"# {paid} payments; the longest pause was {pause_ms} ms")
    lab.verify("the other tunnel is in use", tunnel_in_use() == 3 - failing)
    if MAX_PAUSE_MS:
        lab.verify(f"the pause is under {MAX_PAUSE_MS} ms", pause_ms < int(MAX_PAUSE_MS))

    # The control shows that the capture would reveal plain text.
    with machines[0].call(socket.socket, socket.AF_INET, socket.SOCK_DGRAM) as control:
        control.sendto(b"plain-text-control", (f"10.79.{3 - failing}.2", 9))
    lab.require("the control and the broadcast arrive", until(
        lambda: b"plain-text-control" in lab.path(f"capture{3 - failing}").read_bytes()
        and len(payee.status()["broadcasts"]) == 1))
    for t, capture in captures.items():
        capture.stop()
        lab.verify(f"tunnel {t} carried no fragment and no datagram above 1,200 bytes",
                   has_packets(t, "udp port 7946") and has_packets(t, "tcp port 7946")
                   and not has_packets(t, "ip[6:2] & 0x3fff != 0 or (udp and udp[4:2] > 1208)"))
        packets = lab.path(f"capture{t}").read_bytes()
        # Every frame contains the ids of both nodes.
        lab.verify(f"tunnel {t} carried no plain text", not any(
            text in packets for text in (payee.id.encode(), payer.id.encode(), SECRET)))
