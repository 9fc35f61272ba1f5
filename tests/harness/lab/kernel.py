"""Controls the simulated kernel, in a test that is marked SIMULATED. All its processes run on one
machine. See runtime/enr/dev/kernel/world.h."""
import os

from .commands import run
from .conditions import expect


def set_fault(name, value):
    result = run(os.environ["SIMULATE"], "--fault", name, int(value))
    expect(result.succeeds(), result.output)


def set_clock_error(seconds):
    set_fault("clock_error_us", seconds * 10**6)
