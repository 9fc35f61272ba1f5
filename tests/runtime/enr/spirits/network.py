# RUN
# CHECKS: 7
# WAITS: Spirits compute until they are stopped, which takes no virtual time
# LONG
# NEEDS: enr:spirits wat2wasm pgrep
"""Spirits on real nodes: deployment, payment, schedules and hostile packages."""
import concurrent.futures
import os
import pathlib
import re
import signal
import subprocess
import threading

from gateway.client import PRICE
from gateway.household import await_balance, await_status, engine, machine
from lab import check, expect, main, until
from lab.models import TEXT, TOKENS, fine
from spirits.projects import await_spirits, build, deploy, has, project, run, runs, succeeds
from spirits.worker import MEMORY, entry, forever, wasm

FUEL_PRICE = "[spirits]\nprice_per_billion_fuel = 100"
BUYER = pathlib.Path("runtime/enr/spirits/buyer.dol").read_text().replace("module buyer", "module main")
RIGHTS = 'capabilities = ["mesh", "credits"]\nmodels = ["m"]\n[limits]\ntimeout = "3m"\ncredits_per_run = 1000\n'


def workers(node):
    found = subprocess.run(["pgrep", "-P", str(node.process.pid), "enr-worker"], stdout=subprocess.PIPE)
    return list(map(int, found.stdout.split()))


def held_engine(lab):
    """Returns a model server that answers once the event is set."""
    released = threading.Event()
    lab.cleanups.append(released.set)
    return engine(lab, lambda call: (released.wait(), fine(call))), released


@check
def a_spirit_reads_the_mesh_reserves_asks_a_model_and_is_paid_for(lab):
    owner = machine(lab, "laptop")
    tower, pi = machine(lab, "tower", engine(lab), settings=PRICE), machine(lab, "pi", settings=FUEL_PRICE)
    deploy(owner, project(lab, "buyer", BUYER, RIGHTS))
    await_spirits(pi, "buyer")
    await_status(owner, 200)
    await_balance(owner, tower, TOKENS)

    def holdings():
        return {kind: credits["amount"] for kind, credits in owner.state()["holdings"].items()}
    before, records = holdings(), []
    expect(until(lambda: records.append(run(owner, "buyer", "Hi", "node=pi")) or records[-1]["output"] == TEXT), str(records))
    # A reservation and a request to a model cost a little more than 10^7 fuel.
    paid = has(records[-1], node="pi", cost=2 + 30 + TOKENS)
    expect(until(lambda: records.append(run(owner, "buyer", "trap", "node=pi")) or records[-1]["error"]), str(records))
    has(records[-1], error=": as requested", ending="Failed", cost=1)
    answers = sum(record["cost"] >= TOKENS for record in records)
    await_balance(owner, pi, sum(record["cost"] for record in records) - answers * TOKENS)
    await_balance(owner, tower, (1 + answers) * TOKENS)
    expect(sum(holdings().values()) == sum(before.values()), f"{before} became {holdings()}")
    for node in (owner, pi):
        expect(until(lambda: str(paid["run"]) in node.enr("audit", "--json").stdout), "a receipt is missing")
    expect(until(lambda: "0 credits of its budget" in run(pi, "buyer", "Hi")["output"]), "another member's Spirit has a budget")


@check
def a_run_that_dies_or_steals_loses_no_credit(lab):
    stub, released = held_engine(lab)
    owner, pi = machine(lab, "tower", stub), machine(lab, "pi", settings=FUEL_PRICE)
    deploy(owner, project(lab, "holder", """
        match input.parse() {
            Some(id) => [host_enr_consume(id, 1), host_enr_release(id), host_enr_consume(id - 1, 1)].to_string(),
            None => {
                let id: Int64 = -1
                while id < 0 { id = host_enr_reserve_for("pi", 40) }
                chat("m", id.to_string(), 5).body
            }
        }""", RIGHTS.replace("[limits]", "[limits]\nfuel = 5_000_000_000")))
    with concurrent.futures.ThreadPoolExecutor() as pool:
        try:
            holder = pool.submit(run, owner, "holder", "", "node=pi")
            reservation = expect(until(lambda: stub.bodies[0]["messages"][0]["content"]), "the model is not asked")
            has(run(owner, "holder", reservation, "node=tower"), output="[-1,-1,-1]", cost=0)
            (pid,) = workers(pi)
            expect(not pathlib.Path(f"/proc/{pid}/environ").read_bytes(), "the worker has an environment")
            expect(sorted(os.listdir(f"/proc/{pid}/fd")) == ["0", "1"], "the worker has further files")
            os.kill(pid, signal.SIGKILL)
            lost = has(holder.result(), ending="Lost", error="Killed")
        finally:
            released.set()
    await_balance(owner, pi, has(lost, cost=-(-lost["fuel"] // 10**7))["cost"])


@check
def a_daily_budget_survives_a_restart(lab):
    owner, pi = machine(lab, "laptop"), machine(lab, "pi", settings=FUEL_PRICE)
    deploy(owner, project(lab, "spin", wasm(forever()), "[limits]\nfuel = 30_000_000\ncredits_per_day = 5"))
    first = has(run(owner, "spin", query="node=pi"), error="limits.fuel", cost=3)
    await_balance(owner, pi, 3)
    owner.kill()
    owner.start()
    second = run(owner, "spin", query="node=pi")
    if first["at"] // 86_400_000 == second["at"] // 86_400_000 and first["at"] % 86_400_000 > 60_000:
        has(second, ending="Refused", error="has 2 left", cost=0)
        has(run(owner, "spin"), node="laptop", cost=0)


@check
def a_schedule_goes_on_without_its_owner(lab):
    owner, *others = lab.network()
    deploy(owner, project(lab, "job", '_ = store_set("last", input)\nold = store_get("first")\n'
                                      'if old == "" { _ = store_set("first", input) }\nold',
                          'capabilities = ["store"]\n[triggers]\nschedule = "every 2s"'))
    seen = {}

    def counted(node):
        records = [record for record in runs(node, "job") if record["ending"] == "Succeeded"]
        seen.update({record["run"]: record for record in records})
        return records
    expect(until(lambda: all(len(counted(node)) >= 2 for node in others)), "the runs do not reach the other nodes")
    owner.kill()
    since = others[0].status()["now"]
    later = expect(until(lambda: [record for record in counted(others[0]) if record["slot"] > since][1:], 120), "no node takes over")
    expect(later[0]["output"], "the store has not followed the job")
    for blob in pathlib.Path(owner.directory, "blobs").iterdir():
        blob.write_bytes(b"damaged")
    owner.start()
    expect(until(lambda: later[0] in counted(owner) or counted(owner)[0]["slot"] > since), "the owner does not catch up")
    counted(others[1])
    slots = [record["slot"] for record in seen.values()]
    expect(len(set(slots)) == len(slots) and not any(slot % 2000 for slot in slots), str(slots))
    expect("only the node" in others[0].enr("spirit", "remove", "job").output, "another node can remove it")
    succeeds(owner.enr("spirit", "remove", "job"))
    expect(until(lambda: not os.listdir(others[0].directory + "/blobs")), "the package stays")


@check
def a_removed_store_does_not_come_back(lab):
    owner, other = machine(lab, "laptop"), machine(lab, "pi")
    directory = project(lab, "notes", 'if input != "" { _ = store_set(input, input) }\nstore_get("a") + store_get("b")',
                        'capabilities = ["store"]')
    deploy(owner, directory)
    run(owner, "notes", "a")
    await_spirits(other, "notes")
    expect(until(lambda: run(other, "notes")["output"] == "a"), "a write does not spread")
    other.stop()
    succeeds(owner.enr("spirit", "remove", "notes"))
    deploy(owner, directory)
    run(owner, "notes", "b")
    other.start()
    expect(until(lambda: other.post("/v1/spirits/run?name=notes")["output"] == "b"), "the old store stays")
    expect(run(owner, "notes")["output"] == "b", "the old store has returned")


@check
def another_member_cannot_block_the_runs_of_a_node(lab):
    stub, released = held_engine(lab)
    owner = machine(lab, "laptop", settings="[spirits]\nmax_runs = 1")
    other = machine(lab, "other", stub)
    deploy(owner, project(lab, "wait", 'if input == "" { "free" } else { chat("m", input, 5).body }', RIGHTS))
    await_spirits(other, "wait")
    with concurrent.futures.ThreadPoolExecutor() as pool:
        try:
            pool.submit(run, other, "wait", "Hi", "node=laptop")
            expect(until(lambda: stub.calls), "the model is not asked")
            has(run(owner, "wait"), output="free")
        finally:
            released.set()


@check
def altered_and_foreign_packages_are_refused(lab):
    node, guest = machine(lab, "laptop"), machine(lab, "guest", rights=["--guest"])
    directory = project(lab, "seven", wasm(entry("(i64.const 7)")), 'capabilities = ["time"]')
    package = pathlib.Path(build(directory)).read_bytes()
    for altered in (package.replace(b'"time"', b'"mesh"'), package[:-2] + b"\x08\x0b", package + b"\0", package[:-1],
                    package[:20] + bytes([package[20] ^ 1]) + package[21:], package[:100], b""):
        expect(node.post("/v1/spirits/deploy", altered)["error"]["code"] == "invalid_package", "a package was altered")
    deploy(guest, project(lab, "theirs", wasm(entry("(i64.const 8)"))))
    has(run(guest, "theirs"), output="8")
    deploy(node, directory)
    await_spirits(guest, "theirs")
    await_spirits(node, "seven")
    succeeds(node.enr("spirit", "build", directory, "--key", guest.directory + "/node.key"))
    refusal = node.enr("spirit", "deploy", directory + "/seven.spirit").output
    succeeds(node.enr("spirit", "deploy", directory + "/seven.spirit", *expect(re.search(r"--author \w+", refusal), refusal)[0].split()))
    deploy(node, project(lab, "slow", wasm(MEMORY, forever()), '[limits]\nfuel = 1_000_000_000_000\ntimeout = "1s"'))
    has(run(node, "slow"), ending="Failed", error="limits.timeout")
    expect(not workers(node), "the worker runs on")
    has(run(node, "seven"), output="7")


main()
