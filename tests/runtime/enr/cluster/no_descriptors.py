# RUN
# CHECKS: 3
# SIMULATED
# LONG
# NEEDS: enr:node
"""A connection arrives while a voter has no free file descriptor:
https://github.com/etcd-io/etcd/issues/1496"""
import resource
import socket

from lab import enr, scenario, until

with scenario(on_machines=True) as lab:
    first, second = lab.network(2)
    limits = resource.prlimit(first.process.pid, resource.RLIMIT_NOFILE)
    resource.prlimit(first.process.pid, resource.RLIMIT_NOFILE, (3, limits[1]))
    with second.machine.call(socket.create_connection, (first.machine.address, first.port)):
        lab.verify("the node reports the failure",
                   until(lambda: first.has_logged("net.accept_failed")))
    lab.verify("the node keeps voting", until(lambda: second.pays(first)))
    resource.prlimit(first.process.pid, resource.RLIMIT_NOFILE, limits)
    machine = lab.machine()
    lab.verify("the node accepts connections again", until(
        lambda: (invitation := first.enr("invite", "--token").find("enr join (.*)"))
        and enr("join", *invitation.split(), "--no-start", machine=machine).succeeds()))
