"""How a check fails, and the one way to wait for something."""
import http.client
import os
import time

# This only detects a hang. In .ci/run, a command can get less than a tenth of a core, and some
# compute for 15 seconds.
TIMEOUT_S = int(os.environ.get("ENR_TEST_TIMEOUT_S", "180"))


class Failure(Exception):
    pass


class Skipped(Exception):
    pass


def skip(reason):
    """Ends a check or a scenario that this machine cannot run."""
    raise Skipped(reason)


def expect(condition, seen):
    """Returns `condition` if it is true, and fails the check otherwise. `seen` describes the
    failure; it is a string, or a function that returns one."""
    if callable(condition):
        raise TypeError("a function is always true; pass it to until()")
    if not condition:
        raise Failure(seen() if callable(seen) else seen)
    return condition


def until(condition, seconds=TIMEOUT_S, interval_s=0.2):
    """Returns the first true result of condition(), or None after the timeout. The errors that a
    starting or restarting node causes count as false."""
    deadline, pause_s = time.monotonic() + seconds, 0.025
    while time.monotonic() < deadline:
        try:
            if value := condition():
                return value
        except (OSError, ValueError, LookupError, TypeError, http.client.HTTPException):
            pass
        time.sleep(min(pause_s, interval_s))
        pause_s = min(2 * pause_s, interval_s)
    return None
