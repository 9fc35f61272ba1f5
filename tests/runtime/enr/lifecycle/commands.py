# RUN
# CHECKS: 12
# LONG
# SIMULATED
# BUILD: optimized
# NEEDS: enr:spirits
"""Each lifecycle command is applied to a network that has one of everything."""
import json
import pathlib
import shutil
import time

from lab import check, expect, main, request, run, until
from lifecycle.estate import (Estate, accepts_key, add_file, add_key, await_mesh, does, follow, member, network,
                              notes)
from spirits.projects import deploy, project, runs

RECIPE = "the only copy of a recipe"


def furnished(lab, count):
    nodes = network(lab, count)
    estate = Estate(lab, nodes[0])
    time.sleep(5)  # a Spirit's store spreads in the background, and a run would overwrite it
    estate.is_whole(*nodes)
    return estate, *nodes


@check
def recovery_keeps_everything(lab):
    estate, founder, second, third = furnished(lab, 3)
    time.sleep(15)  # for the signed snapshot
    founder.kill()
    second.stop()
    does(third, "memory", "add", "home", "only the survivor has this")
    third.stop()
    second.start()
    does(second, "memory", "add", "home", "only the follower has this")
    late_key = add_key(second, "late")
    second.stop()
    plan = does(third, "recover", "--yes")
    expect(plan.says("API key family", "file photos", "Spirit counter", "partnership with friend", "model m"), plan.output)
    third.start()
    estate.is_whole(third)
    expect(follow(second, third, "--admin").says("API key late"), "the follower does not list what it brings")
    estate.is_whole(second)
    everything = sorted([RECIPE, "only the survivor has this", "only the follower has this"])
    expect(until(lambda: notes(third) == notes(second) == everything and accepts_key(third, late_key)), lambda: str(notes(third)))


@check
def a_retired_founder_leaves_everything_behind(lab):
    estate, founder, second, third = furnished(lab, 3)
    expect(second.enr("retire", "n1").fails("is running"), "a running node was retired")
    founder.kill()
    expect(until(lambda: not second.peer(founder.id)["connected"]), "the link stays")
    refused = second.enr("revoke", "n1")
    expect(refused.exits(1, "API key family", "file photos", "Spirit counter", "enr admin retire"), refused.output)
    expect(does(second, "retire", "n1").says("is retired"), "not retired")
    await_mesh([second, third])
    estate.is_whole(second, third)
    expect([one["owner"] for one in third.status()["spirits"]] == ["n2"], "no admin has adopted the Spirit")
    does(second, "spirit", "remove", "counter")
    expect(until(lambda: not third.status()["spirits"]), "the Spirit of the former owner returns")


@check
def a_new_key_and_a_departure_change_nothing(lab):
    estate, founder, second, third = furnished(lab, 3)
    founder.rekey()
    estate.is_whole(founder, third)
    does(founder, "leave", "--force")
    await_mesh([second, third])
    estate.is_whole(second, third)
    does(second, "revoke", "n1", "--yes")
    expect(until(lambda: not accepts_key(third, estate.key)), "a thief can keep its keys by leaving")


@check
def a_revocation_undoes_what_the_thief_did(lab):
    estate, laptop, second, third = furnished(lab, 3)
    time.sleep(2)
    theft = time.strftime("%Y-%m-%dT%H:%M:%SZ", time.gmtime())
    backdoor = add_key(laptop, "backdoor")
    does(laptop, "key", "remove", "family")
    does(laptop, "file", "remove", "photos")
    does(laptop, "memory", "delete", "home", laptop.json("memory", "list", "home")["notes"][0]["id"])
    does(laptop, "memory", "add", "home", "a lie")
    accomplice = member(lab, "accomplice", laptop)
    for _ in range(17):  # so that the laptop compacts its logs, and its peers archive the old ones
        does(laptop, "memory", "add", "junk", "junk")
        laptop.stop()
        laptop.start()
    expect(until(lambda: list(third.path("logs/archive").glob(laptop.id + ".*.shared"))), "no compaction")
    expect(notes(third) == ["a lie"] and accepts_key(third, backdoor), "the theft has no effect")
    listed = does(second, "revoke", "n1", "--since", theft, input="yes\n")
    expect(listed.says("API key backdoor", "member accomplice") and not listed.says("partnership"), listed.output)
    laptop.kill()
    accomplice.kill()
    await_mesh([second, third])
    estate.is_whole(second, third)
    expect(notes(third) == [RECIPE] and not accepts_key(third, backdoor), str(notes(third)))
    third.stop()
    third.start()
    estate.is_whole(third)


@check
def a_recovery_obeys_the_survivors_vote(lab):
    server, laptop, survivor = network(lab, 3)
    old = add_key(server, "old")
    does(server, "key", "block", "old")
    does(server, "memory", "add", "home", RECIPE)
    time.sleep(15)  # for the signed snapshot
    server.kill()
    theft = time.strftime("%Y-%m-%dT%H:%M:%SZ", time.gmtime())
    backdoor = add_key(laptop, "backdoor")
    does(laptop, "key", "unblock", "old")
    does(laptop, "memory", "delete", "home", laptop.json("memory", "list", "home")["notes"][0]["id"])
    expect(until(lambda: not notes(survivor) and accepts_key(survivor, old)), "the theft has no effect")
    voted = does(survivor, "revoke", "n2", "--since", theft, "--yes")
    expect(voted.says("block of API key old", "has voted"), voted.output)
    laptop.kill()
    survivor.stop()
    does(survivor, "recover", "--yes", "--force")
    survivor.start()
    expect(until(lambda: notes(survivor) == [RECIPE]), "the note is lost")
    expect(not accepts_key(survivor, backdoor) and not accepts_key(survivor, old), "the thief's keys work")
    expect(survivor.enr("revoke", laptop.id, "--since", theft).fails("would undo nothing"), "a false success")


@check
def damage_does_not_pass_for_a_backup(lab):
    node = member(lab, "n1")
    does(node, "memory", "add", "home", RECIPE)
    add_file(lab, node, "photos")
    does(node, "backup", good := lab.path("good"))
    expect(run("sha256sum", "--check", "SHA256SUMS", cwd=good).succeeds(), "sha256sum disagrees")
    expect(node.enr("backup", node.path("files/backup")).fails("in the data directory"), "a backup in itself")
    stored = pathlib.Path(node.json("file", "get", "photos")["path"])
    node.stop()
    stored.chmod(0o600)
    stored.write_bytes(bytes(300_000))
    node.path("memory.db").unlink()
    gaps = does(node, "backup", lab.path("gaps"))
    expect(gaps.says("omits", "file photos", "note [0-9a-f]+ in home"), gaps.output)
    shutil.rmtree(node.directory)
    for name in "memory.db", "node.key", "SHA256SUMS":
        whole = (good / name).read_bytes()
        (good / name).write_bytes(whole[:10])
        expect(node.enr("restore", good).fails("is damaged") and not node.path("").exists(), name + " is not checked")
        (good / name).write_bytes(whole)


@check
def a_restored_node_knows_that_it_is_behind(lab):
    server, laptop = network(lab, 2)
    key = add_key(server, "family")
    does(server, "backup", lab.path("backup"))
    does(laptop, "key", "block", "family")
    laptop.stop()
    server.kill()
    shutil.rmtree(server.directory)
    does(server, "restore", lab.path("backup"), "--force")
    server.start()
    expect(server.has_finding("behind") and not accepts_key(server, key), "the blocked key works")
    laptop.start()
    expect(until(lambda: not server.has_finding("behind")) and not accepts_key(server, key), "it does not catch up")


@check
def the_voter_of_two_machines_returns_with_its_payments(lab):
    server, laptop = network(lab, 2)
    does(server, "backup", lab.path("backup"))
    expect(until(lambda: server.pay(laptop.id, 100) == "paid"), "no payment")
    time.sleep(15)  # for the signed snapshot
    server.kill()
    shutil.rmtree(server.directory)
    refused = server.enr("restore", lab.path("backup"))
    expect(refused.fails("undo all later payments") and not server.path("").exists(), refused.output)
    laptop.stop()
    does(laptop, "recover", "--yes")
    laptop.start()
    does(server, "restore", lab.path("backup"), "--force")
    follow(server, laptop, "--admin")
    expect(until(lambda: server.credits(laptop) == 100), "the payment is undone")


@check
def an_older_backup_does_not_know_that_it_is_the_voter_of_two(lab):
    for is_founder in True, False:
        founder = member(lab, "founder")
        if is_founder:
            does(founder, "backup", backup := lab.path("alone"))
        other = member(lab, "other", founder, ["--admin"])
        await_mesh([founder, other])
        if not is_founder:
            does(other, "backup", backup := lab.path("without the vote"))
            does(founder, "vote", "other")
            expect(until(lambda: other.state()["voters"] == [other.id]), "the vote does not move")
        voter = founder if is_founder else other
        expect(until(lambda: founder.pay(other.id, 100) == "paid"), "no payment")
        time.sleep(15)  # for the signed snapshot
        voter.kill()
        shutil.rmtree(voter.directory)
        does(voter, "restore", backup)
        voter.start()
        time.sleep(60)
        expect(not founder.is_leader() and not other.is_leader(), "it goes on without the payment")
        expect(founder.has_finding("ledger_outdated" if is_founder else "no_leader"), lambda: founder.enr("status").output)
        founder.stop()
        does(founder, "recover", "--yes", "--force")
        founder.start()
        expect(until(lambda: founder.credits(other) == 100), "the payment is undone")


@check
def a_backup_restores_a_single_node(lab):
    estate, node = furnished(lab, 1)
    expect(not does(node, "backup", lab.path("whole")).says("omits"), "a whole backup omits something")
    expect(does(node, "backup", lab.path("small"), "--without-files").says("omits", "file photos"), "no warning")
    node.kill()
    shutil.rmtree(node.directory)
    does(node, "restore", lab.path("whole"))
    node.start()
    estate.is_whole(node)
    node.stop()
    node.path("memory.db").unlink()
    expect(does(node, "restore", lab.path("small")).says("Restored the notes"), "the notes are not restored")
    node.start()
    estate.is_whole(node)


@check
def one_of_two_machines_works_while_the_other_sleeps(lab):
    estate, server, laptop = furnished(lab, 2)
    deploy(server, project(lab, "tick", '"tick"', '[triggers]\nschedule = "every 10s"'))
    for awake, asleep in (server, laptop), (laptop, server):
        does(server, "vote", awake.name)
        asleep.stop()
        time.sleep(60)
        expect(until(lambda: max(one["slot"] for one in runs(awake, "tick")) > (time.time() - 15) * 1000), "the schedule has stopped")
        expect(not awake.status()["findings"], str(awake.status()["findings"]))
        estate.is_whole(awake)
        asleep.start()
        await_mesh([server, laptop])
    laptop.kill()
    server.stop()
    does(server, "recover", "--yes")
    server.start()
    estate.is_whole(server)


@check
def notes_move_to_another_network_as_files(lab):
    first, second = member(lab, "first"), member(lab, "second")
    texts = ["two\nlines\n", "ünïcödé \\ \"quoted\" \x1b[0m", *(f"note {i}" for i in range(101))]
    for text in texts:
        first.request("POST", "/v1/memory/home", json.dumps({"text": text}))
    does(first, "memory", "export", lab.path("notes"))
    expect(sorted(path.read_text() for path in lab.path("notes/home").iterdir()) == sorted(texts), "other files")
    expect(does(second, "memory", "import", lab.path("notes")).says("Imported 103 notes"), "not imported")
    expect(does(second, "memory", "import", lab.path("notes")).says("Imported 0", "Skipped 103"), "imported twice")
    (lab.path("notes/home") / "latin1").write_bytes(b"caf\xe9")
    expect(second.enr("memory", "import", lab.path("notes")).fails("not UTF-8"), "a text is garbled")
    key = does(first, "key", "add", "writer", "--spaces", "home", "--only", "memory-write").stdout.strip()
    for method, path in ("GET", "?deleted=true"), ("POST", f"/{'0' * 32}?restore=true"):
        status = request(first.gateway, method, "/v1/memory/home" + path, headers={"Authorization": "Bearer " + key})[0]
        expect(status == 403, f"a key that can only write gets {status} for {path}")


main()
