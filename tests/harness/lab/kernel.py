"""Controls the simulated kernel, in a test that is marked SIMULATED. All its processes run on one
machine. See runtime/enr/dev/kernel/world.h."""
from .commands import run
from .conditions import expect


def set_fault(name, value):
    result = run("simulate", "--fault", name, int(value))
    expect(result.succeeds(), result.output)


def set_clock_error(seconds):
    set_fault("clock_error_us", seconds * 10**6)
