# RUN
# CHECKS: 3
# SIMULATED
# BUILD: optimized
# NEEDS: enr:spirits wat2wasm
"""A scheduled Spirit on nodes that fail at random steps of its runs."""
import os
import random
import time

from lab import check, expect, main, until
from lab.faults import kill, pause
from lab.kernel import set_clock_error
from spirits.projects import await_spirits, deploy, project, runs
from spirits.worker import ALLOCATOR, MEMORY, entry, wasm

EVERY_S, SLOTS = 30, 6


def schedule(lab):
    """Returns the nodes, starting with the Spirit's owner."""
    nodes = lab.network(settings="[spirits]\nprice_per_billion_fuel = 10\n")
    deploy(nodes[0], project(lab, "job", wasm(MEMORY, ALLOCATOR, entry("(local.get 0)")),
                             f'[triggers]\nschedule = "every {EVERY_S}s"'))
    for node in nodes:
        await_spirits(node, "job")
    return nodes


def next_slot(lateness_s=0):
    """Sleeps until just after the next slot begins, and returns its Unix time in ms."""
    slot_s = (time.time() // EVERY_S + 1) * EVERY_S
    time.sleep(slot_s + lateness_s - time.time())
    return int(slot_s) * 1000


def counted(nodes):
    """Returns the slots of the runs that have succeeded."""
    records = {record["run"]: record for node in nodes for record in runs(node, "job")}
    return sorted(record["slot"] for record in records.values() if record["ending"] == "Succeeded")


@check
def without_faults_each_slot_counts_once(lab):
    nodes = schedule(lab)
    slots = [next_slot(5) for _ in range(2)]
    expect(counted(nodes)[-2:] == slots, f"{counted(nodes)} instead of {slots}")


@check
def no_slot_counts_twice_and_no_credit_is_lost(lab):
    draw = random.Random(os.environ.get("SEED", "1"))
    nodes = schedule(lab)
    supply, seen = nodes[0].state()["credits"], set()
    for _ in range(SLOTS):
        # Half of the faults hit the owner, and all outlast its lease.
        next_slot(draw.uniform(0, 0.05))
        repair = draw.choice([kill, pause])(draw.choice([nodes[0], *nodes]))
        time.sleep(22)
        repair()
        time.sleep(5)
        slots = counted(nodes)
        expect(len(set(slots)) == len(slots), f"a slot has counted twice: {slots}")
        seen.update(slots)
    slot = next_slot(10)
    expect(slot in counted(nodes) and len(seen) >= SLOTS // 2, f"slots are missed: {sorted(seen)}")
    expect(all(node.state()["credits"] == supply for node in nodes), "the supply has changed")


@check
def a_schedule_resumes_after_all_clocks_were_ahead(lab):
    nodes = schedule(lab)
    set_clock_error(86400)
    ahead = next_slot(5)
    expect(until(lambda: any(slot >= ahead for slot in counted(nodes)), 60), "no slot runs a day ahead")
    set_clock_error(0)
    now = next_slot()
    expect(until(lambda: any(now <= slot < ahead for slot in counted(nodes))), str(counted(nodes)))


main()
