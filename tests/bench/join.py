"""Grows a network by a chain of invitations, and times each join. See join.sh."""
import shutil
import statistics
import sys
import time

from lab import TIMEOUT_S, Lab, expect
from sizes import pick

NODES = pick(8, 2)
MAX_SECONDS = pick(2, TIMEOUT_S)


def join(lab):
    """Returns the seconds from the start of `enr join` until the new node and all other nodes
    report each other as connected and alive."""
    waiting = list(lab.nodes)
    invitation = waiting[-1].invite("--admin")
    start = time.monotonic()
    new = lab.member(None, invitation=invitation)
    while waiting := [old for old in waiting if not (old.accepts(new) and new.accepts(old))]:
        expect(time.monotonic() < start + TIMEOUT_S, "a new node does not become alive")
        time.sleep(0.02)
    return time.monotonic() - start


lab = Lab()
try:
    lab.found()
    times = [join(lab) for _ in range(NODES - 1)]
finally:
    lab.close()
    shutil.rmtree(lab.directory)
print(f"from 'enr join' until alive everywhere, 2 to {NODES} nodes: "
      f"median {statistics.median(times):.2f} s, maximum {max(times):.2f} s")
sys.exit(f"a join took more than {MAX_SECONDS} s" if max(times) > MAX_SECONDS else 0)
