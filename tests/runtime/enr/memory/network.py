# RUN
# CHECKS: 4
# SIMULATED
# LONG
# NEEDS: enr:gateway
"""The memory on several nodes: partitions, liars, revocations and Spirits."""
import base64
import json

from gateway.household import household, machine
from lab import check, enr, expect, main, needs_linux, skip, until
from memory.notes import (add, addition, append_entries, await_memory, await_texts, body, call,
                          delete, files_with, id_of, listed, search, store_notes, texts)
from memory.partition import purge, survive_a_partition
from security.peer import Member
from spirits.projects import deploy, project, run


@check
def both_sides_of_a_partition_converge(lab):
    a, b, c = household(lab, "a", "b", "c", rights=["--admin"])
    expected = survive_a_partition(lab, a, b, c)
    b.stop(), c.stop()
    await_texts([machine(lab, "newcomer")], expected)

    def median():
        return a.status()["pulse"]["median"]
    expect(until(lambda: a.status()["pulse"]["reports"] == 2 and median()["reachable"] == 0.5), lambda: str(median()))
    expect(0 <= a.metric("pulse_ratio", '"health"') <= 0.5, "the metric is not the pulse")


@check
def a_liar_blocks_only_itself(lab):
    a, b = household(lab, "a", "b")
    honest = add(a, "honest")
    node = lab.join(a, start=False)
    node.start()
    expect(until(lambda: honest in texts(node)), "a member gets no notes")
    expect(call(node, "DELETE", "/home/" + honest)[0] == 403, "a member deletes another node's note")
    node.stop()
    forged, unsent, binary = addition(b"promised"), addition(b"never sent"), addition(b"\xff\xfe")
    store_notes(node, [(node.id, forged, b"replaced", None), (node.id, binary, b"\xff\xfe", None)])
    unknown_log = f"{'0' * 32}/{'0' * 32}/1"
    append_entries(node, [
        [], {"change": "Add"}, body("Add", addition(b"x", "No Space")), body("Add", addition(b"x", client="\n")),
        body("Add", addition(b"many"), {str(i): 0 for i in range(65)}),
        body("Delete", {"id": honest, "owner": a.id, "client": ""}),
        body("Delete", {"id": honest, "owner": node.id, "client": ""}),
        body("Add", forged), body("Add", unsent), body("Add", binary),
        body("Add", addition(b"blocked"), {unknown_log: 2**64 - 1})], ahead_ms=3_000_000)
    liar = Member(node)
    expect(until(lambda: a.metric("memory_false_texts_total")), "the wrong text does not arrive")
    expected = {honest: "honest", add(b, "meanwhile"): "meanwhile"}
    expect(until(lambda: expected.items() <= texts(a).items()), "an honest note waits for the liar")
    expected |= {id_of(node.id, added): None for added in (forged, unsent, binary)}
    await_texts([a], expected)
    expected[add(a, "afterwards")] = "afterwards"
    await_texts([b], expected)
    await_memory(b, waiting=1, missing_texts=3)
    expect(next(iter(texts(a).values())) == "afterwards", "a note from the future stays at the top")


    def fetch(ids):
        return liar.exchange(a, "memory", json.dumps({"ids": ids}).encode())
    served, = json.loads(fetch([honest, "x" * 40]))["texts"]
    expect(base64.b64decode(served["salted"]).endswith(b"honest"), "a text is not served")
    expect(fetch([honest] * 129) == fetch([honest] * 1000) == b"", "a request has no limit")


@check
def entries_after_a_revocation_are_void(lab):
    a, b, thief = household(lab, "a", "b", "thief", rights=["--admin"])
    before, victim = add(thief, "before"), add(a, "victim")
    await_texts([a, thief], {before: "before", victim: "victim"})
    a.stop()
    after = add(thief, "secret-after")
    delete(thief, victim)
    await_texts([b], {before: "before", after: "secret-after"})
    reply = add(b, "reply")
    b.stop(), thief.stop()
    a.start()
    expect((result := a.enr("revoke", thief.id)).returncode == 0, result.output)
    b.start()
    await_texts([a, b], {before: "before", victim: "victim", reply: "reply"})
    purge(b, after)  # from the trash, which has it in case the revocation was a mistake
    expect(not files_with(b.directory, b"secret-"), "the text of a void note stays")


@check
def a_spirit_uses_the_spaces_of_its_manifest(lab):
    needs_linux()
    if enr("spirit", "--help").returncode != 0:
        skip("configure has turned off enr:spirits")
    node = machine(lab, "laptop")
    add(node, "Rex likes bones", "facts")
    deploy(node, project(lab, "diarist", """
        fact = json_get(memory_search("facts", input, 1).body, "/notes/0/text")
        brief = json_get(memory_add("diary", "brief").body, "/id")
        [memory_add("diary", fact), memory_delete("diary", brief), memory_add("diary", ""), memory_add("facts", "x"),
            memory_search("other", "x", 1), memory_search("facts:read", "x", 1)].map(|one| one.status).to_string()
        """, 'capabilities = ["memory:diary", "memory:facts:read"]'))
    record = run(node, "diarist", "bone")
    expect(record["output"] == "[200,200,400,0,0,0]", str(record))
    notes = [(note["text"], note["author"]["client"]) for note in listed(node, "diary").values()]
    expect(notes == [("Rex likes bones", "spirit:diarist")] and not search(node, "x", "facts"), str(notes))


main()
