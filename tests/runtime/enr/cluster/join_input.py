# RUN
# CHECKS: 8
# SIMULATED
# LONG
# NEEDS: enr:node
"""The arguments of `enr join` come from files, chat messages and the output of `ip address`."""
import textwrap

from lab import ENR, enr, scenario


def join(address, token):
    return enr("join", address, token, "--no-start", machine=machine)


with scenario(on_machines=True) as lab:
    founder, machine = lab.found(), lab.machine()
    address, token = founder.invite()
    lab.verify("a truncated token is reported with its length", join(address, token[:-1]).fails(
        f"has {len(token) - 1} characters instead of {len(token)}"))
    for link_local in "[fe80::1%eth0]:7946", "[fe80::1]:7946", "fe80::1":
        lab.verify(f"{link_local} is reported as link-local",
                   join(link_local, token).fails("link-local"))
    lab.verify("an IPv6 address without brackets is reported",
               join("fd00::1", token).fails("brackets"))
    lab.verify("white space in the address and the token is ignored",
               join(f" {address}\r", f" {textwrap.fill(token, 40)}\r").succeeds())

    # The founder already listens on the default ports of its machine.
    lab.verify("if the port is in use, the user learns that the node has joined nevertheless",
               founder.enr("join", *founder.invite(), "--data-dir", lab.path("second")).fails(
                   "already in use", "^Joined the network", "enr node --config"))

    invitation, rivals = founder.invite(), [lab.machine(), lab.machine()]
    joins = [rival.spawn(ENR, "join", *invitation, "--no-start") for rival in rivals]
    lab.verify("of two concurrent joins with one token, one succeeds",
               sum(process.finish().says("^Joined") for process in joins) == 1)
