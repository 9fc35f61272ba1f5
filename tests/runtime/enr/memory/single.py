# RUN
# CHECKS: 7
# SIMULATED
# NEEDS: enr:gateway
"""The memory of one node: HTTP, MCP, the command, searches, erasure and the work of an idle
node."""
import json
import os
import random
import threading

from gateway.household import ask, await_providers, machine
from lab import check, expect, main, request, until
from lab.models import fine
from memory.notes import (MODEL, add, await_memory, call, delete, embed, embedder, embedding,
                          files_with, listed, search, succeeds, texts)


def fails(response, status, code):
    expect((response[0], response[1].get("error", {}).get("code")) == (status, code), f"{response} is not {status} {code}")


@check
def notes_are_added_found_and_deleted(lab):
    node = machine(lab, "laptop")
    expect(node.status()["memory"] is None and not os.path.exists(node.directory + "/memory.db"), "an unused memory shows")
    status, text, _ = request(node.gateway, "POST", "/v1/memory/home", '{"text": "The café opens at nine"}'.encode())
    note = json.loads(text)
    expect(status == 200 and note["author"] == {"node": "laptop", "node_id": node.id, "client": ""}, text.decode())
    add(node, "The plumber was running late")
    add(node, "The cafe at work", "work")
    expect(search(node, "When does the CAFE open?") == [note["text"]], "accents or stop words matter")
    expect(search(node, "runs plumber nine") == ["The plumber was running late", note["text"]], "the ranking is wrong")
    for query in '"', "a AND", "NEAR(", "text:*", "^ -x", "…", b"\xff", "'; DROP TABLE notes", "x " * 900:
        search(node, query)
    expect(succeeds(call(node, "GET", "/home/" + note["id"])) == note, "GET returns another note")
    page = succeeds(call(node, "GET", "/home", limit=1, offset=1))
    expect(page == {"notes": [note], "total": 2}, str(page))

    fails(call(node, "DELETE", "/other/" + note["id"]), 404, "unknown_note")
    fails(call(node, "GET", "/home", q="x", mode="meaning"), 503, "no_embeddings")
    for space in "Home", "a:b", "x" * 65, "":
        fails(call(node, "POST", "/" + space, {"text": "x"}), 400, "invalid_space")
    for arguments in {"text": " "}, {"text": "x" * 16385}, {"text": "a\0"}, {"text": 1}, {"txet": "x"}, [1]:
        fails(call(node, "POST", "/home", arguments), 400, "invalid_argument")
    for query in {"limit": 101}, {"limit": "x"}, {"q": ""}, {"q": "x", "mode": "fast"}:
        fails(call(node, "GET", "/home", **query), 400, "invalid_argument")

    delete(node, note["id"])
    fails(call(node, "GET", "/home/" + note["id"]), 404, "unknown_note")
    added = node.enr("memory", "add", "home", "two\nlines", "\x1b[2J").stdout.strip()
    expect(until(lambda: added in node.enr("audit", "--log", "audit", "--kind", "memory.added").stdout), "no audit entry")
    node.kill()
    node.start()
    shown = node.enr("memory", "search", "home", "lines", "cafe").stdout
    expect(shown.startswith(added) and shown.endswith("laptop\n    two\n    lines \\u{1b}[2J\n"), shown)
    expect(node.enr("memory", "list").stdout.split()[3:] == ["2", "0", "home", "1", "0", "work"], "the spaces are wrong")
    codes = [node.enr("memory", command, "home", added).returncode for command in ("get", "delete", "get")]
    expect(codes == [0, 0, 2], str(codes))


@check
def mcp_offers_the_operations_as_tools(lab):
    node = machine(lab, "laptop")

    def rpc(method, params=None, headers=None, **fields):
        message = json.dumps({"jsonrpc": "2.0", "method": method, "params": params or {}, **fields})
        status, text, _ = request(node.gateway, "POST", "/mcp", message, headers)
        return status, text and json.loads(text)

    def tool(name, **arguments):
        result = rpc("tools/call", {"name": name, "arguments": arguments}, id="a")[1]["result"]
        expect(json.loads(result["content"][0]["text"]) == result["structuredContent"], str(result))
        return result["isError"], result["structuredContent"]
    for asked, chosen in ("2025-03-26", "2025-03-26"), ("1999", "2025-11-25"):
        expect(rpc("initialize", {"protocolVersion": asked}, id=1)[1]["result"]["protocolVersion"] == chosen, asked)
    expect(rpc("notifications/initialized") == (202, b""), "a notification gets a response")
    expect(len(rpc("tools/list", id=2)[1]["result"]["tools"]) == 5, "a tool is missing")
    note = tool("add_note", text="Bins go out on Monday")[1]
    expect(tool("search_notes", query="bin", space="default", limit=None)[1]["notes"] == [note], "the note is not found")
    expect(tool("add_note", text="x", space=5)[0] and tool("delete_note", id="x")[0], "a bad call succeeds")
    expect(tool("delete_note", id=note["id"]) == (False, {"deleted": note["id"]}), "the note is not deleted")
    expect(tool("list_spaces") == (False, {"spaces": []}), "an empty space is listed")
    codes = [rpc("resources/list", id=3), rpc("tools/call", {"name": "x"}, id=4), rpc("ping", id=5, jsonrpc="1"),
             rpc("ping", headers={"MCP-Protocol-Version": "1999"}, id=6)]
    expect([(status, one["error"]["code"]) for status, one in codes] ==
           [(200, -32601), (200, -32602), (400, -32600), (400, -32600)], str(codes))
    statuses = [request(node.gateway, "POST", "/mcp", "{")[0], request(node.gateway, "GET", "/mcp")[0],
                request(node.gateway, "POST", "/mcp", "{}", {"Origin": "http://evil.example"})[0]]
    expect(statuses == [400, 405, 403], str(statuses))


@check
def a_purged_note_is_in_no_file(lab):
    node = machine(lab, "laptop", embedder(lab))
    node.stop()
    node.start(environment={"ENR_RECORD": node.directory + "/recording"})
    draw = random.Random(1)
    notes = {add(node, f"secret{i}x " * draw.choice([1, 9, 60, 1200])): f"secret{i}x " for i in range(40)}
    vectors = {id: embedding(text[:1200]) for id, text in texts(node).items()}
    await_memory(node, unembedded=0)

    def traces(id):
        largest = max(map(abs, vectors[id]))
        return notes[id][:-1].encode(), bytes(round(x / largest * 127) % 256 for x in vectors[id][:16])
    erased = draw.sample(sorted(notes), 30)
    for id in erased:
        expect(all(files_with(node.directory, trace) for trace in traces(id)), "the check cannot see a note")
        if draw.random() < 0.5:
            delete(node, id)
        delete(node, id, purge="true")
    found = files_with(lab.directory, *(trace for id in erased for trace in traces(id)))
    expect(not found and not search(node, notes[erased[0]], mode="text"), f"a deleted note is in {found}")
    add(node, "short")
    node.kill()
    node.start()
    expect(len(listed(node)) == 11 and "short" in texts(node).values(), "a note is lost or damaged")


@check
def an_idle_node_embeds_notes_and_yields_to_requests(lab):
    may_embed, may_chat, started = threading.Event(), threading.Event(), []
    lab.cleanups += [may_embed.set, may_chat.set]

    def answer(request):
        started.append("input" in request.body)
        (may_embed if "input" in request.body else may_chat).wait()
        if "poison" in request.body.get("input", ()):
            return request.whole(400, {"error": {"message": "too long"}})
        (embed if "input" in request.body else fine)(request)
    node = machine(lab, "laptop", embedder(lab, answer))
    first = add(node, "my kitten sleeps")
    expect(until(lambda: started == [True]), "no embedding is requested")
    chat = threading.Thread(target=ask, args=[node])
    chat.start()
    expect(until(lambda: node.metric("memory_yields_total") == 1 and False in started), "the batch does not yield")
    node.let_run(2)
    expect(started == [True, False], f"a batch starts during a request: {started}")
    may_embed.set(), may_chat.set(), chat.join()

    for text in "poison", "a red automobile", "fresh bread":
        add(node, text)
    same_words, same_meaning = add(node, "My kitten sleeps!"), add(node, "sleeps my kitten")
    await_memory(node, unembedded=1, model=MODEL)
    expect(search(node, "vehicle", mode="text") == [], "the full text has a synonym")
    expect([search(node, "vehicle", mode=mode)[0] for mode in ("meaning", "auto")] == ["a red automobile"] * 2, "not found")

    def duplicates():
        return {id for id, note in listed(node).items() if note["duplicate_of"]}
    expect(until(lambda: duplicates() == {same_words, same_meaning}), lambda: str(listed(node)))
    delete(node, first)
    expect(first not in str(listed(node)), "a note is the duplicate of a deleted note")
    node.stop()
    node.start()
    await_memory(node, unembedded=1, model=MODEL)
    expect(node.metric("memory_embeddings_total") == 0, "the embeddings were not stored")


@check
def notes_never_go_to_the_cloud(lab):
    cloud, broken = embedder(lab), embedder(lab, lambda request: request.whole(500, {}))
    node = machine(lab, "laptop", broken, settings=f'''cloud_clients = ["*"]
        [[gateway.providers]]\nname = "cloud"\nkind = "Cloud"\nurl = "{cloud.url}"''')
    await_providers(node, 2)
    add(node, "private")
    expect(until(lambda: broken.calls or cloud.calls), "no embedding is requested")
    expect(search(node, "private") == ["private"] and not cloud.calls, "a note or a query has reached the cloud")


@check
def a_damaged_database_is_reported(lab):
    node = machine(lab, "laptop")
    add(node, "x")
    node.stop()
    node.write("memory.db", "damaged" * 1000)
    expect(node.start(), "the node does not start")
    fails(call(node, "POST", "/home", {"text": "y"}), 503, "memory_unavailable")
    expect("memory.store_failed" in node.log() and node.has_finding("memory_failing"), "no report")


@check
def a_recovery_keeps_the_texts_of_the_notes(lab):
    node = machine(lab, "laptop")
    add(node, "the only copy")
    expect(until(lambda: node.json("recover", "--dry-run")), "there is no snapshot")
    node.stop()
    result = node.enr("recover", "--yes")
    expect(result.succeeds("note"), result.output)
    expect(node.start(), "the node does not start")
    add(node, "a note of the new generation")  # so the node has compared its texts with its logs
    expect("the only copy" in texts(node).values(), "the text is erased")


main()
