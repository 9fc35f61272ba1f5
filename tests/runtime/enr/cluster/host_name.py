# RUN
# CHECKS: 2
# WAITS: it uses the system's resolver
# LONG
# NEEDS: enr:node namespaces
"""The user refers to machines by name, as with MagicDNS or mDNS."""
from lab import pay_each_other, scenario

with scenario(on_machines=True) as lab:
    lab.set_hosts({"pi-one": "10.0.0.1"})
    first = lab.found()
    second = lab.join(first, invitation=("pi-one:7946", first.invite()[1]))
    lab.verify("enr join accepts a host name", second.runs() and pay_each_other(first, second))

    # Both machines move while they are off, so only the name can reconnect them.
    second.stop()
    first.stop()
    first.machine.change_address("10.0.0.101")
    second.machine.change_address("10.0.0.102")
    lab.set_hosts({"pi-one": "10.0.0.101"})
    second.set_gossip("seed_addresses", ["pi-one:7946"])
    lab.verify("seed_addresses accepts a host name",
               first.start() and second.start() and pay_each_other(first, second))
