"""The machines of a test: those of the simulated kernel, or else network namespaces."""
import concurrent.futures
import contextlib
import ctypes
import ipaddress
import os
import pathlib
import signal

from . import kernel
from .commands import run
from .conditions import expect, skip, until

CLONE_NEWNS, CLONE_NEWNET = 0x20000, 0x40000000
libc = ctypes.CDLL(None)


def make_mounts_private():
    """Lets the calling thread and its children mount over /etc/hosts or write to /run, without an
    effect on the host."""
    if libc.unshare(CLONE_NEWNS):
        skip("no privilege to create namespaces")
    for options in ("--make-rprivate", "/"), ("-t", "tmpfs", "none", "/run"):
        expect(run("mount", *options).succeeds(), "cannot mount a private /run")


class Machine:
    """An address and a home directory. Lab.machine() creates one of the two subclasses."""

    def __init__(self, lab, number):
        self.lab, self.number = lab, number
        self.address = f"10.0.0.{number}"
        self.home = pathlib.Path(lab.directory, f"m{number}")
        self.wrapper = []  # a program that runs all commands of this machine
        self.home.mkdir()

    def command(self, *command):
        """Returns a command line that runs `command` on this machine."""
        return [*self.env_command(), f"HOME={self.home}", *self.wrapper, *command]

    def run(self, *command, **options):
        return run(*self.command(*command), **options)

    def spawn(self, *command, **options):
        return self.lab.spawn(*self.command(*command), **options)

    def submit(self, function, *arguments):
        """Calls a function in a new thread, whose sockets are on this machine. Returns a Future."""
        def enter():
            self.enter_network()
            return function(*arguments)
        pool = concurrent.futures.ThreadPoolExecutor(1)
        future = pool.submit(enter)
        pool.shutdown(wait=False)
        return future

    def call(self, function, *arguments):
        return self.submit(function, *arguments).result()

    def kill(self):
        """Kills all processes of this machine."""
        for pid in self.processes():
            with contextlib.suppress(ProcessLookupError):
                os.kill(pid, signal.SIGKILL)

    def remove(self):
        self.kill()


class SimulatedMachine(Machine):
    """A machine of the simulated kernel. `faults` has the fields of kernel_Faults."""

    def __init__(self, lab, number):
        super().__init__(lab, number)
        self.state, self.faults = kernel.machine(number), kernel.faults(number)

    def env_command(self):
        return ["env", f"ENR_SIMULATED_MACHINE={self.number}"]

    def enter_network(self):
        kernel.enter_network(self.number)

    def processes(self):
        return list(dict.fromkeys(task.pid for task in kernel.tasks() if task.is_used and task.machine == self.number))

    def plug(self):
        self.change_address(self.address)

    def isolate(self):
        self.faults.is_unplugged = True

    def reconnect(self):
        self.faults.is_unplugged = False

    def change_address(self, address):
        self.address, self.state.ip = address, ipaddress.IPv4Address(address)

    def set_clock_error(self, seconds):
        kernel.set_clock_error(seconds, self.number)

    def skip_sleep(self, seconds):
        kernel.skip_sleep(seconds, self.number)

    def take_blocking_syncs(self):
        """Returns how often an event loop has waited for the disk since the previous call."""
        count, self.state.blocking_syncs = self.state.blocking_syncs, 0
        return count


class RealMachine(Machine):
    """A network namespace. A test that uses it needs `namespaces`."""

    def __init__(self, lab, number):
        super().__init__(lab, number)
        self.namespace = f"{os.path.basename(lab.directory)}-{number}"
        self.port = f"port{number}"  # the switch's end of the link
        result = run("ip", "netns", "add", self.namespace)
        expect(result.succeeds(), result.output)
        self.configure("ip link set lo up")

    def env_command(self):
        return ["nsenter", f"--net=/run/netns/{self.namespace}", "env"]

    def enter_network(self):
        with open(f"/run/netns/{self.namespace}") as file:
            expect(libc.setns(file.fileno(), CLONE_NEWNET) == 0, "setns has failed")

    def processes(self):
        return [int(pid) for pid in run("ip", "netns", "pids", self.namespace).stdout.split()]

    def remove(self):
        super().remove()
        run("ip", "netns", "delete", self.namespace)

    def configure(self, script):
        """Runs shell commands, all of which must succeed."""
        result = self.run("sh", "-ec", script)
        expect(result.succeeds(), f"{script}: {result.output}")

    def connect(self, name, other, other_name):
        """Creates a link between an interface of this machine and one of another."""
        self.configure(f"ip link add {name} type veth peer name {other_name} "
                       f"netns {other.namespace}; ip link set {name} up")
        other.configure(f"ip link set {other_name} up")

    def plug(self):
        """Connects eth0 to the lab's switch."""
        self.connect("eth0", self.lab.switch, self.port)
        self.reconnect()
        self.change_address(self.address)

    def plug_behind(self, router, subnet, masquerade="masquerade"):
        """Connects eth0, as SUBNET.2, to a machine that becomes a NAT router."""
        self.connect("eth0", router, "inside")
        router.configure(f"ip address add {subnet}.1/24 dev inside; "
                         "echo 1 >/proc/sys/net/ipv4/ip_forward")
        router.nft(f"""add table ip nat
            add chain ip nat out {{ type nat hook postrouting priority 100; }}
            add rule ip nat out oifname eth0 {masquerade}""")
        self.change_address(f"{subnet}.2")
        self.configure(f"ip route add default via {subnet}.1")

    def isolate(self):
        """Discards all traffic, while the link stays up."""
        self.lab.switch.configure(f"ip link set {self.port} nomaster")

    def reconnect(self):
        self.lab.switch.configure(f"ip link set {self.port} master switch")

    def change_address(self, address):
        self.address = address
        self.configure(f"ip -4 address flush dev eth0; ip address add {address}/24 dev eth0")

    def nft(self, rules):
        """Applies nftables commands. Skips the test if the kernel lacks what they need."""
        result = self.run("nft", rules)
        expect(not result.says("syntax error"), result.output)
        if not result.succeeds():
            skip("the kernel refuses an nftables rule: " + result.output.partition("\n")[0])

    def drop(self, hook, expression):
        """Drops the packets that match an nftables expression. `hook` is input or output."""
        self.nft(f"""add table inet filter
            add chain inet filter {hook} {{ type filter hook {hook} priority 0; }}
            add rule inet filter {hook} {expression} drop""")

    def drop_nothing(self):
        self.configure("nft flush ruleset")

    def capture(self, interface, path):
        """Writes an interface's packets to a file, until the returned process is stopped."""
        # The shell opens the file, because AppArmor may confine tcpdump.
        process = self.spawn("sh", "-c", f'exec tcpdump -Z root -U -i {interface} -w - >"$0"', path)
        expect(until(lambda: process.result().says("listening")), "tcpdump does not start")
        return process
