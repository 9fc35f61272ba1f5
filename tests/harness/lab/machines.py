"""Simulates machines as network namespaces. A test that uses them needs `namespaces`."""
import concurrent.futures
import contextlib
import ctypes
import os
import pathlib
import signal

from .commands import cc, run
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


def build_faults(directory):
    """Compiles machine.c, and returns the variables that preload it."""
    library = os.path.join(directory, "machine.so")
    source = pathlib.Path(__file__).with_name("machine.c")
    result = cc("-O", "-shared", "-fPIC", "-o", library, source)
    expect(result.succeeds(), result.output)
    return {"LD_PRELOAD": library,
            "ASAN_OPTIONS": os.environ.get("ASAN_OPTIONS", "") + ":verify_asan_link_order=0"}


class Machine:
    """A network namespace and a home directory. Lab.machine() creates one."""

    def __init__(self, lab, number):
        self.lab, self.number = lab, number
        self.namespace = f"{os.path.basename(lab.directory)}-{number}"
        self.address = f"10.0.0.{number}"
        self.port = f"port{number}"  # the switch's end of the link
        self.home = pathlib.Path(lab.directory, f"m{number}")
        self.wrapper = []  # a program that runs all commands of this machine
        self.home.mkdir()
        result = run("ip", "netns", "add", self.namespace)
        expect(result.succeeds(), result.output)
        self.configure("ip link set lo up")

    def command(self, *command):
        """Returns a command line that runs `command` on this machine."""
        return ["nsenter", f"--net=/run/netns/{self.namespace}", "env", f"HOME={self.home}",
                *self.wrapper, *command]

    def run(self, *command, **options):
        return run(*self.command(*command), **options)

    def spawn(self, *command, **options):
        return self.lab.spawn(*self.command(*command), **options)

    def configure(self, script):
        """Runs shell commands, all of which must succeed."""
        result = self.run("sh", "-ec", script)
        expect(result.succeeds(), f"{script}: {result.output}")

    def submit(self, function, *arguments):
        """Calls a function in a new thread, whose sockets are on this machine. Returns a Future."""
        def enter():
            with open(f"/run/netns/{self.namespace}") as file:
                expect(libc.setns(file.fileno(), CLONE_NEWNET) == 0, "setns has failed")
            return function(*arguments)
        pool = concurrent.futures.ThreadPoolExecutor(1)
        future = pool.submit(enter)
        pool.shutdown(wait=False)
        return future

    def call(self, function, *arguments):
        return self.submit(function, *arguments).result()

    def processes(self):
        return [int(pid) for pid in run("ip", "netns", "pids", self.namespace).stdout.split()]

    def kill(self):
        """Kills all processes of this machine."""
        for pid in self.processes():
            with contextlib.suppress(ProcessLookupError):
                os.kill(pid, signal.SIGKILL)

    def remove(self):
        self.kill()
        run("ip", "netns", "delete", self.namespace)

    # ---- network ----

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

    # ---- the faults of machine.c, which need Lab.enable_faults() ----

    def fault(self, kind, value=1):
        """Sets clock, slept, skipped, eio or slow. A node notices that within 100 ms."""
        expect(self.lab.faults, "faults are not enabled")
        new = self.home.with_suffix(".new")
        new.write_text(str(int(value)))
        new.replace(self.home.with_suffix("." + kind))

    def take_blocking_syncs(self):
        """Returns how often the node has synced on its event loop since the previous call."""
        path = self.home.with_suffix(".blocked")
        count = path.stat().st_size if path.exists() else 0
        path.unlink(missing_ok=True)
        return count

    def repair(self, kind):
        self.fault(kind, 0)
