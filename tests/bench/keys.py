"""See keys.sh."""
import statistics
import time

from gateway.household import engine, machine
from lab import check, expect, main
from sizes import pick
from keys.clients import add_key, await_key, narrow, status_of, succeeds

RUNS = pick(10, 1)


def seconds_until_refused(command, nodes, key, refusal):
    """Counts from the start of the command."""
    for node in nodes:
        await_key(node, key, 200)
    start = time.monotonic()
    succeeds(command())
    for node in nodes:
        while status_of(node, key) not in refusal:
            expect(time.monotonic() < start + 30, "the key still works")
    return time.monotonic() - start


def report(what, times):
    print(f"{what}: median {statistics.median(times):.2f} s, longest of {len(times)} {max(times):.2f} s (limit 2 s)")


@check
def blocks_and_ends_take_effect(lab):
    admin = machine(lab, "admin", engine(lab))
    nodes = [admin] + [machine(lab, f"n{i}") for i in range(4)]
    report("A blocked key gets 401 at five nodes", [
        seconds_until_refused(lambda: admin.enr("key", "block", f"k{i}"), nodes,
                              narrow(add_key(admin, f"k{i}"), "--only", "chat"), [401]) for i in range(RUNS)])
    borrower, times = machine(lab, "borrower", founds=True), []
    key = add_key(borrower, "anna", "--partners", "*")
    for i in range(RUNS):
        invitation = succeeds(admin.enr("share", f"p{i}", "--models", "m")).split()[-1]
        succeeds(borrower.enr("federate", invitation, "--name", f"p{i}"))
        times.append(seconds_until_refused(lambda: admin.enr("partner", "end", f"p{i}"), [borrower], key, range(400, 600)))
    report("An ended share serves no request", times)


main()
