"""Controls the simulated kernel, in a test that is marked SIMULATED, through the memory that the
kernel shares with its guests. runtime/enr/dev/kernel/world.h describes the fields."""
import functools
import mmap
import os
import sys
import time

from .commands import run
from .conditions import expect

SIMULATED = "ENR_SIMULATION" in os.environ
HOME = 0  # the machine of the script, and of the nodes that have no machine of their own


@functools.cache
def attach():
    """Returns the memory, and the offset and the size of each field."""
    rows = map(str.split, run("simulate", "--layout").stdout.splitlines())
    with open(os.environ["ENR_SIMULATION"], "r+b") as file:
        return mmap.mmap(file.fileno(), 0), {(kind, name): (int(at), int(size)) for kind, name, at, size in rows}


class Struct:
    """A C struct in that memory. Its fields are attributes; strings can only be written."""

    def __init__(self, kind, offset=0):
        vars(self).update(kind=kind, offset=offset, memory=attach()[0])

    def locate(self, name):
        at, size = attach()[1][self.kind, name]
        return self.offset + at, size

    def part(self, name, kind, index=0):
        at, size = self.locate(name)
        return Struct(kind, at + index * size)

    def __getattr__(self, name):
        at, size = self.locate(name)
        return int.from_bytes(self.memory[at:at + size], sys.byteorder, signed=True)

    def __setattr__(self, name, value):
        at, size = self.locate(name)
        self.memory[at:at + size] = (value.encode().ljust(size, b"\0") if isinstance(value, str) else
                                     int(value).to_bytes(size, sys.byteorder, signed=True))


def machine(number=HOME):
    world = Struct("World")
    expect(number * world.locate("machines[0]")[1] < world.locate("machines")[1], "too many simulated machines")
    return world.part("machines[0]", "Machine", number)


def faults(number=HOME):
    return machine(number).part("faults", "Faults")


def tasks():
    world = Struct("World")
    return [world.part("tasks[0]", "Task", index) for index in range(world.task_count)]


def enter_network(number):
    """Like setns(2), for the calling thread."""
    tasks()[Struct("World").current].network = number


def set_clock_error(seconds, number=HOME):
    faults(number).clock_error_us = seconds * 10**6


def skip_sleep(seconds, number=HOME):
    """Advances a machine's clocks as a suspend would, while no time passes for the others."""
    machine(number).booted_at -= seconds * 10**6
    machine(number).suspended_us += seconds * 10**6
    faults(number).clock_error_us += seconds * 10**6


def cut_power(*nodes):
    """Kills nodes of the home machine at once, and tears what they have not synced. Their
    directories must be below machine().disk."""
    for node in nodes:
        node.process.kill()
    for node in nodes:
        node.process.wait()
        machine().directory_to_tear = node.directory
        time.sleep(0.001)  # the kernel acts while the script waits
