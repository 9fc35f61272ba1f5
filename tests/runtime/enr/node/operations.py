# RUN
# CHECKS: 51
# SIMULATED
# NEEDS: enr:node sqlite3
"""Runs the commands of docs/enr/how-to/operations.md and recovery.md verbatim, on simulated
machines: every line of the code blocks that name no language. Placeholders such as NODE
are replaced with real values."""
import os
import pathlib
import re
import shutil

from lab import Node, scenario, until

GUIDES = pathlib.Path(os.environ["srcdir"], "docs/enr/how-to")
DOCUMENT = (GUIDES / "operations.md").read_text() + (GUIDES / "recovery.md").read_text()
COMMANDS = {re.sub(" +#.*", "", line)
            for language, block in re.findall(r"(?ms)^```(\w*)\n(.*?)^```$", DOCUMENT)
            if not language for line in block.splitlines()}
done, values = set(), {}


def documented(command, suffix=""):
    """Returns the command line for a command of the document."""
    lab.require(f"the document has '{command}'", command in COMMANDS)
    done.add(command)
    text = re.sub(r"\b[A-Z]+\b", lambda word: str(values.get(word[0], word[0])), command)
    return ["sh", "-c", f"exec env {text} {suffix}"]


def check(node, command, pattern):
    result = node.machine.run(*documented(command))
    lab.verify(command, result.succeeds(pattern))
    return result


def start(node, command="enr node"):
    return node.start(command=documented(command))


def name_of(node):
    return node.json("status")["id"]


def listed_as(state):
    return f"^{values['NODE']} +[a-z0-9-]* +{state}"


def form_a_network():
    result = fourth.machine.run(*documented("enr dev up", "--seconds 1"))
    lab.verify("enr dev up", result.says("5 nodes run"))
    check(first, "enr init", "enr invite")
    lab.verify("enr node", start(first) and until(first.is_leader))
    for node in second, third:
        values["TOKEN"] = first.invite()[1]
        lab.verify(f"enr join: machine {node.machine.number}",
                   start(node, "enr join 10.0.0.1:7946 TOKEN") and until(lambda: first.accepts(node)))
    lab.require("all three vote", until(lambda: second.is_voter() and third.is_voter()))
    values.update(BUYER=name_of(first), NODE=name_of(second), SELLER=name_of(second))


def every_day():
    check(first, "enr status", "MACHINE")
    check(first, "enr status --verbose", "is a voter")
    check(first, "enr status members", listed_as("Alive"))
    check(first, "enr credits balance", f"^{values['BUYER']} +1000000 ")
    check(first, "enr status gates", "All gates are open")
    check(first, "enr credits price BUYER SELLER", "100 for the seller")
    check(third, "enr credits price BUYER SELLER", "100 for the seller")
    check(first, "enr credits pay NODE 25", "Paid 25 credits")
    check(third, "enr credits balance NODE", f"^{values['NODE']} +25 ")
    check(first, "enr credits balance --stale", "^Stale read: .* s old")
    result = check(first, "enr credits reserve NODE 25", "Reserved 25 credits")
    values["RESERVATION"] = result.find("^ *enr credits pay (.*)")
    check(first, "enr credits pay RESERVATION", "Paid 25 credits")
    check(first, "enr market ask cpu 5 12", "5 units are open")
    check(first, "enr market bid cpu 5 12", "5 units are open")  # a self-trade cancels the ask
    check(first, "enr market", "bid +5 units for +12 credits")
    check(first, "enr admin log verify", "records are valid")
    top = first.machine.spawn(*documented("enr status top"))
    lab.verify("enr status top", until(lambda: top.result().says(r"^\S+ +Alive +member ")))
    top.stop()
    [query] = (command for command in COMMANDS if command.startswith("sqlite3"))
    # The SQL export lags behind the ledger.
    lab.verify(query, until(
        lambda: first.machine.run(*documented(query)).succeeds(rf"^{values['NODE']}\|50$")))


def maintenance():
    check(first, "enr admin drain", "can be stopped")
    lab.verify("a drained node can still pay", first.pays(second, 5))
    lab.verify("nothing is bought from a drained node", second.enr("pay", first.id, 5).exits(1))
    first.stop()
    lab.verify("the others continue during maintenance",
               until(lambda: second.enr("pay", third.id, 5).succeeds("Paid")))
    lab.verify("it takes part again when it starts", start(first) and until(first.is_voter))


def leaked_key():
    before, old_key = until(lambda: second.credits(second)), second.read("node.key")
    thief = fourth
    second.enr("backup", thief.directory)
    second.path("node.key.new").mkdir()
    lab.verify("a node keeps its key while the new one cannot be written",
               second.enr("rekey").fails() and second.read("node.key") == old_key)
    second.path("node.key.new").rmdir()
    check(second, "enr admin rekey", "runs with a new key")
    lab.verify("the node takes part with its new key",
               until(second.is_voter) and until(lambda: second.state()["nexus"]))
    lab.verify("it keeps its id and its credits", second.read("node.key") != old_key
               and before and second.credits(second) == before)
    for path in thief.path(".").glob("ledger.*"):
        path.unlink()
    thief.write("enr.toml", thief.read("enr.toml").decode().replace("10.0.0.2", "10.0.0.4"))
    lab.verify("nobody can pay with the old key",
               thief.start() and until(lambda: thief.has_finding("not_a_member"))
               and thief.enr("pay", first.id, 5, "--timeout", 5).fails()
               and second.credits(second) == before)
    thief.stop()
    shutil.rmtree(thief.directory)
    values.update(NODE=name_of(third), TIME="1s")
    check(first, "enr admin revoke NODE --since TIME", "is revoked")
    lab.verify("a revoked node reports that it is no longer a member",
               until(lambda: third.enr("status", "--json").says('"node.re[fv]'))
               and first.enr("members").says(listed_as("Revoked")))
    third.stop()


def admit_a_guest():
    code = check(first, "enr invite --guest", "enr join").find(r"enr join (\d{6})$")
    shutil.rmtree(third.directory)
    lab.require("a guest joins",
                third.start(command=["enr", "join", "10.0.0.1:7946", code])
                and until(lambda: third.state()["nexus"]))
    values.update(NODE=name_of(third), FILE=first.path("root.key"))


def rights():
    check(first, "enr invite", "enr join")
    check(first, "enr invite --admin", "enr join")
    admit_a_guest()
    # A guest has no replica of the ledger, so it asks the nexus for its balance.
    check(third, "enr admin leave", "has left")
    lab.require("the node exits", until(lambda: not third.runs()))
    admit_a_guest()
    check(first, "enr admin promote NODE --root-key FILE", "is now an admin")
    check(first, "enr admin revoke NODE --root-key FILE", "is revoked")
    third.stop()
    values["NODE"] = name_of(second)
    check(first, "enr admin vote NODE", "vote")


def trade():
    second.enr("ask", "gpu", 1, 12)
    values["TRADE"] = first.enr("bid", "gpu", 1, 12).find("run: enr market confirm (.*)")
    check(first, "enr market confirm TRADE", "the seller is paid")


def another_region():
    values["TOKEN"] = first.invite()[1]
    lab.verify("a node founds a region",
               start(fourth, "enr join 10.0.0.1:7946 TOKEN --region 1 --new-region")
               and until(fourth.is_leader) and fourth.state()["region"] == 1)
    fourth.stop()
    shutil.rmtree(fourth.directory)
    lab.require("the link ends", until(lambda: not first.peer(fourth.id)["connected"]))
    values["NODE"] = fourth.id
    check(first, "enr admin retire NODE", "is retired")


def single_node(node):
    values.update(FILE=lab.path("record"), DIR=lab.path("backup"))
    check(node, "enr init --max-leaves 20 --min-leaves 3 --merge-delay 600", "enr invite")
    lab.verify("the limits are part of the network",
               b"sizes 3 20 600" in node.read("network").splitlines())
    lab.require("the node leads", start(node, "ENR_RECORD=FILE enr node") and until(node.is_leader))
    check(node, "enr admin backup DIR", "Backed up the node")
    node.stop()
    check(node, "enr dev replay FILE", "as it was")
    log = node.read("ledger.wal")
    node.write("ledger.wal", log[:60] + b"x" + log[61:], "wb")
    check(node, "enr admin restore DIR", "Restored the ledger")


with scenario(on_machines=True) as lab:
    first, second, third, fourth = (Node(lab) for _ in range(4))
    form_a_network()
    every_day()
    maintenance()
    leaked_key()
    rights()
    trade()  # late, because its fee and tax change the balances
    another_region()
    single_node(fourth)
    lab.require(f"the test runs {sorted(COMMANDS - done)}", done == COMMANDS)
