# RUN
# CHECKS: 1
# LONG
# SIMULATED
# BUILD: optimized
# NEEDS: enr:gateway
"""Applies a random sequence of changes, lifecycle commands and faults, and compares every node with
a model after each step. $SEED and $STEPS choose the sequence."""
import contextlib
import http.client
import os
import random
import shutil
import threading
import time

from lab import expect, scenario, until
from lab.kernel import cut_power, faults, machine
from lifecycle.estate import (accepts_key, add_file, add_key, await_mesh, does, follow, has_file,
                              file_names, member, notes)
from memory.notes import add, delete, listed

draw = random.Random(os.environ.get("SEED", "1"))


class Household:
    """Three admins, and what they should have."""

    def __init__(self, lab):
        self.lab, self.names = lab, (f"x{i}" for i in range(10**6))
        self.notes, self.files, self.keys = set(), set(), {}
        self.nodes = [member(lab, next(self.names))]
        self.replenish()

    def replenish(self):
        while len(self.nodes) < 3:
            self.nodes.append(member(self.lab, next(self.names), self.any(), ["--admin"]))
        for node in self.nodes:
            with open(node.config, "a") as settings:  # the lab has appended to them
                os.fsync(settings)
        await_mesh(self.nodes)

    def any(self):
        return draw.choice(self.nodes)

    def lose(self):
        self.nodes.remove(node := self.any())
        node.kill()
        expect(until(lambda: not any(one.peer(node.id)["connected"] for one in self.nodes)), "a link stays")
        return node

    def is_on(self, node):
        return (notes(node) == sorted(self.notes) and file_names(node) == sorted(self.files) and
                all(has_file(self.lab, node, name) for name in self.files) and
                all(accepts_key(node, key) == is_valid for key, is_valid in self.keys.values()))

    # Changes.

    def add_things(self):
        name = next(self.names)
        add(self.any(), name)
        add_file(self.lab, self.any(), name)
        self.keys[name] = add_key(self.any(), name), True
        self.notes.add(name)
        self.files.add(name)

    def remove_things(self):
        for id, note in list(listed(node := self.any()).items())[:1]:
            delete(node, id)
            does(self.any(), "file", "remove", note["text"])
            does(self.any(), "key", draw.choice(["block", "remove"]), note["text"])
            self.notes.remove(note["text"])
            self.files.remove(note["text"])
            self.keys[note["text"]] = self.keys[note["text"]][0], False

    # Lifecycle commands.

    def retire(self):
        dead = self.lose()
        does(self.any(), "retire", dead.name)
        await_mesh(self.nodes)
        self.replenish()

    def revoke(self):
        time.sleep(2)
        theft = time.strftime("%Y-%m-%dT%H:%M:%SZ", time.gmtime())
        thief = self.any()
        name = next(self.names)
        self.keys[name] = add_key(thief, name), False
        for id in listed(thief):
            delete(thief, id)
        time.sleep(2)
        self.nodes.remove(thief)
        does(self.any(), "revoke", thief.name, "--since", theft, "--yes")
        thief.kill()
        await_mesh(self.nodes)
        self.replenish()

    def rekey(self):
        self.any().rekey()

    def restore(self):
        backup = self.lab.path(next(self.names))
        does(node := self.any(), "backup", backup)
        self.add_things()
        self.verify("before a restore")
        node.kill()
        shutil.rmtree(node.directory)
        does(node, "restore", backup)
        node.start()

    def recover(self):
        time.sleep(20)  # for a snapshot that the current voters have signed
        self.lose()
        survivor, follower = self.nodes
        survivor.stop()
        does(survivor, "recover", "--yes")
        survivor.start()
        follow(follower, survivor, "--admin")
        self.replenish()

    # Faults.

    def crash_with_full_disks(self):
        faults().is_disk_full = True
        self.any().enr("memory", "add", "elsewhere", "this may fail")
        cut_power(node := self.any())
        node.start()
        time.sleep(10)
        faults().is_disk_full = False
        time.sleep(6)  # a node measures its free space every five seconds

    def crash_until_compaction(self):
        node = self.any()
        for _ in range(17):
            delete(node, add(node, "junk", "junk"), "junk")
            cut_power(node)
            node.start()

    def blackout(self):
        """All machines lose power during writes. Whatever was acknowledged must return."""
        def write(node, space):
            with contextlib.suppress(OSError, ValueError, http.client.HTTPException):
                while True:
                    acknowledged[space].add(add(node, "during a blackout", space))

        acknowledged = {next(self.names): set() for _ in self.nodes}
        writers = [threading.Thread(target=write, args=pair) for pair in zip(self.nodes, acknowledged)]
        self.add_things()
        for writer in writers:
            writer.start()
        time.sleep(draw.uniform(0.01, 0.2))
        cut_power(*self.nodes)
        for writer, node in zip(writers, self.nodes):
            writer.join()
            node.start()
        for space, ids in acknowledged.items():
            expect(until(lambda: all(ids <= listed(node, space).keys() for node in self.nodes)), "a note is lost")

    def verify(self, when):
        for node in self.nodes:
            expect(until(lambda: self.is_on(node)), lambda: f"{when}: {node.name} has {notes(node)} and {file_names(node)}")


with scenario() as lab:
    machine().disk = lab.directory
    house = Household(lab)
    steps = [house.retire, house.revoke, house.rekey, house.restore, house.recover, house.remove_things,
             house.crash_with_full_disks, house.crash_until_compaction, house.blackout]
    house.add_things()
    for i in range(int(os.environ.get("STEPS", len(steps)))):
        if i % len(steps) == 0:
            draw.shuffle(steps)
        print("#", (step := steps[i % len(steps)]).__name__, flush=True)
        house.add_things()
        house.verify("before " + step.__name__)
        step()
        if draw.random() < 0.5:
            cut_power(victim := house.any())
            expect(victim.start(), "a node does not start after a power cut")
        await_mesh(house.nodes)
        house.verify("after " + step.__name__)
    lab.verify("every node has what the model has", True)
