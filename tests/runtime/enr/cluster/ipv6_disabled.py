# RUN
# CHECKS: 2
# WAITS: IPv6 is not simulated
# LONG
# NEEDS: enr:node namespaces
"""The machines' kernels were booted with ipv6.disable=1."""
import pathlib

from lab import cc, pay_each_other, run, scenario, skip

with scenario(on_machines=True) as lab:
    wrapper, source = lab.path("without_ipv6"), pathlib.Path(__file__).with_name("without_ipv6.c")
    lab.require("the wrapper builds", cc("-o", wrapper, source).succeeds())
    if not run(wrapper, "true").succeeds():
        skip("the kernel has no seccomp filters")
    one, two = lab.machine(), lab.machine()
    for machine in one, two:
        machine.run("sh", "-c", "echo 1 >/proc/sys/net/ipv6/conf/all/disable_ipv6")
        machine.wrapper = [wrapper]
    first = lab.found(machine=one, start=False)
    lab.verify("a node starts on a kernel without IPv6", first.start())
    lab.verify("a second such node joins and pays",
               pay_each_other(first, lab.member(first, machine=two)))
