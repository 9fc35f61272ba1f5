# RUN
# CHECKS: 7
# LONG
# SIMULATED
# BUILD: optimized
# NEEDS: enr:gateway
"""Time passes: the trash expires, logs are compacted and archived, and an idle node writes nothing.
$ROUNDS and $YEARS make it longer; see age_campaign.sh."""
import hashlib
import json
import os
import pathlib
import time

from lab import scenario, until
from lab.kernel import set_clock_error
from lifecycle.estate import (accepts_key, add_file, add_key, does, file_names, has_file, member,
                              network, notes)
from memory.notes import add, append_entries, delete, files_with, id_of

DAY_S, REPLACEMENTS = 86400, 4000
ROUNDS, YEARS = int(os.environ.get("ROUNDS", 2)), int(os.environ.get("YEARS", 0))
days = 0


def pass_days(count, nodes):
    """The machines are switched off meanwhile."""
    global days
    for node in nodes:
        node.stop()
    days += count
    set_clock_error(days * DAY_S)
    for node in nodes:
        node.start()
    until(lambda: all(a.accepts(b) for a in nodes for b in nodes))
    time.sleep(12)  # certificates are renewed after ten seconds


def loaded_bytes(node):
    """Returns the size of the entries that the node reads when it starts."""
    return sum(path.stat().st_size for path in node.path("logs").glob("*.*/tile/entries/**/*") if path.is_file())


def cost_of_start(node):
    node.stop()
    node.start()
    process = pathlib.Path(f"/proc/{node.process.pid}")
    cpu_ms = int((process / "schedstat").read_text().split()[0]) // 10**6
    resident_kb = int((process / "smaps_rollup").read_text().split("Rss:")[1].split()[0])
    return f"{cpu_ms} ms of CPU time, {resident_kb // 1024} MB"


def replace_note(node, round):
    """Appends the entries of a note that is replaced again and again."""
    def bodies():
        for i in range(REPLACEMENTS):
            addition = {"space": "churn", "client": "", "bytes": 1,
                        "digest": hashlib.sha256(f"{round}/{i}".encode()).hexdigest()}
            yield {"change": {"Add": addition}}
            yield {"change": {"Delete": {"id": id_of(node.id, addition), "owner": node.id, "client": ""}}}
    node.stop()
    append_entries(node, bodies())
    node.start()


def written(node):
    return {path: (path.stat().st_size, path.stat().st_mtime_ns) for path in node.path("").rglob("*") if path.is_file()}


with scenario() as lab:
    nodes = first, second, third = network(lab, 3)
    key, blocked = add_key(first, "family"), add_key(first, "blocked")
    does(second, "key", "block", "blocked")
    kept, restored, expired, purged = (add(first, text) for text in ("kept", "restored", "expired text", "purged text"))
    for name in "photos", "old":
        add_file(lab, first, name)
    lab.require("all arrives", until(lambda: len(notes(third)) == 4 and has_file(lab, third, "old") and has_file(lab, third, "photos")))
    for note in restored, expired, purged:
        delete(second, note)
    for name in "photos", "old":
        does(first, "file", "remove", name)
    does(second, "memory", "delete", "home", purged, "--purge")
    lab.verify("a purge erases a note from the trash of every node",
               until(lambda: not any(files_with(node.directory, b"purged text") for node in nodes)))

    pass_days(29, nodes)
    does(second, "memory", "restore", "home", restored)
    does(second, "file", "restore", "photos")
    lab.verify("a note and a file can be restored after 29 days",
               until(lambda: notes(first) == ["kept", "restored"] and has_file(lab, third, "photos")))
    pass_days(2, nodes)
    lab.verify("the trash is emptied after 30 days", until(lambda: not any(
        files_with(node.directory, b"expired text") or len(list(node.path("files").iterdir())) != 2 for node in nodes)))

    third.stop()
    for round in range(ROUNDS):
        replace_note(first, round)
        lab.require("the logs shrink", until(lambda: max(map(loaded_bytes, nodes[:2])) < 1 << 20))
    third.start()
    for month in range(12 * YEARS):
        for day in range(30):
            delete(nodes[day % 3], add(nodes[day % 3], f"day {day}", "diary"), "diary")
        add_key(second, "visitor")
        does(second, "key", "remove", "visitor")
        pass_days(30, nodes)
    invited_at = time.monotonic()
    nodes.append(member(lab, "new", first))
    until(lambda: notes(nodes[3]) == ["kept", "restored"] and accepts_key(nodes[3], key))
    print(f"# a new member has the notes and the keys after {time.monotonic() - invited_at:.2f} s")
    lab.verify("a node that was offline and a new member have what a compaction has kept", until(lambda: all(
        notes(node) == ["kept", "restored"] and not notes(node, "churn") and file_names(node) == ["photos"] and
        accepts_key(node, key) and not accepts_key(node, blocked) for node in nodes)))
    print("# bytes that each node loads:", *map(loaded_bytes, nodes))
    print("# a start of the oldest and of the newest node:", cost_of_start(first), "and", cost_of_start(nodes[3]))
    lab.verify("the logs are small and verifiable", until(lambda: all(loaded_bytes(node) < 4 << 20 for node in nodes)) and
               all(node.enr("audit", "verify").succeeds() and not node.has_logged("log.quota_exceeded") for node in nodes))

    pass_days(31, nodes)
    lab.verify("the archive expires", until(lambda: YEARS or not list(second.path("logs").glob("archive/*.shared"))))

    for node in nodes[:2]:
        node.stop()
        node.write("enr.toml", '[[services]]\nname = "db"\ncommand = ["sleep", "99999"]\nport = 5432\n'
                   'primary = true\nisolate = false\n', "a")
        node.start()
    time.sleep(400)
    before = [written(node) for node in nodes]
    time.sleep(300)
    changed = [path for node, old in zip(nodes, before) for path, state in written(node).items() if old.get(path) != state]
    print("# written:", *changed)
    lab.verify("idle nodes with a primary write nothing",
               not changed and any(one["primary"] for one in json.loads(first.request("GET", "/v1/services")[1])["services"]))
