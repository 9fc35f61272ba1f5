"""What several scenarios of this directory need."""
import re
import shutil
import signal
import time

from lab import run, until

YEAR_S = 365 * 86400


def pause(node):
    node.process.send_signal(signal.SIGSTOP)


def resume(node):
    node.process.send_signal(signal.SIGCONT)


def start_all(lab, nodes):
    lab.require("the nodes start", all(node.start() for node in nodes))


def is_full_voter(node):
    return node.is_voter() and not node.state()["draining"]


def has_clock_error(node, error_s):
    """Returns whether the node's wall clock is wrong by about that much."""
    return abs(node.status()["now"] / 1000 - time.time() - error_s) < 30


def has_right_clock(node):
    return has_clock_error(node, 0) and not any("clock" in finding["code"]
                                                for finding in node.status()["findings"])


def found_without_deposits(lab):
    """The founder deposits no credits in other regions, so that only payments change balances."""
    return lab.found("[credits]\nremote_balances = false\n")


def new_region(lab, inviter, region):
    return lab.member(inviter, options=["--region", region, "--new-region"])


def damage(path, offset, count=1):
    """Inverts bytes of a file. Overwriting them might write what is already there."""
    with open(path, "r+b") as file:
        file.seek(offset)
        data = file.read(count)
        file.seek(offset)
        file.write(bytes(byte ^ 0xFF for byte in data))


# ---- enr admin recover and enr admin follow ----

def destroy(*nodes):
    for node in nodes:
        node.kill()
        shutil.rmtree(node.directory)


def plan(node):
    """Returns what `enr admin recover` would do."""
    return node.json("recover", "--dry-run")


def would_recover(node, owner, credits):
    # After a change of voters, recovery needs --force until the new voters have signed a snapshot.
    found = plan(node)
    return (all(snapshot["has_majority"] for snapshot in found["snapshots"])
            and found["balances"].get(owner.id) == credits)


def follow(node, inviter, *rights):
    return node.enr("follow", *inviter.invite(*rights))


# ---- restoring a voter from an old copy of its data directory ----

def copy(source, target):
    """Like shutil.copytree(), which fails on sockets."""
    return run("cp", "-aT", source, target).succeeds()


def restore(node, directory):
    shutil.rmtree(node.directory)
    directory.rename(node.directory)


def restore_without_leader(lab, nodes, restore_second):
    """Node 3 is down while nodes 1 and 2 confirm ten payments. Then the power fails. Node 2 starts
    from the old copy, node 3 returns, and node 1, which alone has the payments, returns last."""
    first, second, third = nodes
    before = first.balances()[second.id]
    third.kill()
    for _ in range(10):
        lab.require("a payment is confirmed", until(lambda: first.pays(second, 100)))
    expected = lab.require("the ledger can be read", until(lambda: first.credits(second)))
    lab.require("node 1 has applied the payments",
                until(lambda: first.balances()[second.id] == expected > before + 900))
    first.kill()
    second.kill()
    restore_second()
    start_all(lab, [second, third])

    def has_leader():
        return second.is_leader() or third.is_leader()

    lab.verify("no leader is elected with the vote of the restored node",
               until(lambda: second.has_logged("raft.log_unverified") or has_leader())
               and not has_leader())
    lab.verify("the region pays again when the last voter returns",
               first.start() and until(lambda: third.pays(first)))
    for number, node in enumerate(nodes, 1):
        lab.verify(f"node {number} has every confirmed payment",
                   until(lambda: node.balances()[second.id] == expected))
    lab.verify("the restored node is not isolated",
               not any_logs(nodes, "log.forked") and until(lambda: second.pays(third)))


def any_logs(nodes, pattern):
    return any(re.search(pattern, node.log()) for node in nodes)
