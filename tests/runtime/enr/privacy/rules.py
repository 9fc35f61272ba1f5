# RUN
# CHECKS: 17
# SIMULATED
# LONG
# NEEDS: enr:gateway
"""Roles and access rules, also against machines that ignore their own checks. The names s1 to s16
stand for the findings of a security review."""
from gateway.client import provider
from gateway.household import ask, await_providers, await_status, engine, machine, read_words, reload, send, stalling
from lab import check, expect, main, request, until
from lifecycle.estate import add_file, await_mesh, does, has_file, notes
from memory.notes import add, call, files_with
from privacy.actors import asks_directly, fetches_file, fetches_note, has_seen, infected, secret


def limit(admin, nodes, *words):
    does(admin, "access", *words)
    expect(until(lambda: all(node.json("access", "list") == admin.json("access", "list") for node in nodes)), "the rule does not spread")


@check
def s1_a_member_gets_no_prompt_for_a_configured_model(lab):
    cloud, rival = engine(lab, models=["large"]), engine(lab, models=["Large:latest", "small"])
    owner = machine(lab, "owner", settings=provider("cloud", cloud.url, 'kind = "Cloud"'))
    machine(lab, "laptop", rival)
    await_status(owner, 200, model="small")
    answer = ask(owner, **secret("large"))
    expect((answer.status, answer.header("X-Enr-Machines")) == (200, "cloud"), str(answer))
    expect(until(lambda: owner.enr("status").says("laptop began to offer the model large, which cloud")), "no notice")
    cloud.close()
    owner.stop()
    owner.start()
    await_status(owner, 200, model="small")
    expect(ask(owner, **secret("large")).status == 503 and not has_seen(rival, "a secret"), "the member reads prompts while the cloud is down")
    expect(len(owner.status()["gateway"]["notices"]) == 1, "a restart changes the notices")
    reload(owner, "allow_members = true")
    expect(await_status(owner, 200, model="large").header("X-Enr-Machines") == "laptop", "the owner cannot allow it")


@check
def s2_a_revocation_removes_the_invitees(lab):
    admin = machine(lab, "admin")
    expect(machine(lab, "plain").enr("invite").fails("may not invite"), "a default member invites")
    delegate = machine(lab, "delegate", rights=["--may-invite"])
    invitee = machine(lab, "invitee", founder=delegate)
    expect(until(lambda: admin.enr("access", "list").says("invitee +member +yes +no +delegate")), "the inviter is not shown")
    limit(admin, [], "serve", "delegate", "no")
    expect(admin.enr("access", "list").says("invitee +member +no "), "a withdrawal can be evaded by inviting")
    expect(admin.enr("revoke", "delegate").exits(1, "member invitee"), "the command does not name the invitee")
    does(admin, "revoke", "delegate", "--yes")
    expect(admin.peer(invitee.id)["revoked"], "the invitee stays")


@check
def a_revocation_names_the_invitees_that_stay(lab):
    admin = machine(lab, "admin")
    invitee = machine(lab, "invitee", founder=machine(lab, "delegate", rights=["--may-invite"]))
    expect(until(lambda: admin.accepts(invitee)), "no link")
    expect(does(admin, "revoke", "delegate", "--keep-invitees").says("invitees stay", "member invitee"), "they are not named")
    expect(not admin.peer(invitee.id)["revoked"], "the invitee is removed")


@check
def serving_is_a_right(lab):
    admin, stub = machine(lab, "admin"), engine(lab)
    machine(lab, "laptop", stub, rights=["--no-serve"])
    expect(b"laptop may not serve" in await_status(admin, 403, **secret()).raw and not has_seen(stub, "a secret"), "it has served")
    limit(admin, [], "serve", "laptop", "yes")
    await_status(admin, 200)
    limit(admin, [], "serve", "laptop", "no")
    expect(ask(admin, **secret()).status == 403 and not has_seen(stub, "a secret"), "a withdrawal has no effect")


@check
def a_key_and_a_model_can_be_limited_to_machines(lab):
    admin, stubs = machine(lab, "admin"), {name: engine(lab) for name in ("tower", "laptop")}
    for name, stub in stubs.items():
        machine(lab, name, stub)
    await_providers(admin, 2)
    key = {"Authorization": "Bearer " + does(admin, "key", "add", "work", "--machines", "tower").stdout.strip()}
    expect({ask(admin, headers=key, **secret()).header("X-Enr-Machines") for _ in range(12)} == {"tower"}, "the key reaches the laptop")
    limit(admin, [], "model", "M*", "laptop")
    expect({ask(admin).header("X-Enr-Machines") for _ in range(12)} == {"laptop"}, "the model reaches the tower")
    expect(ask(admin, headers=key, **secret()).status == 403 and not has_seen(stubs["laptop"], "a secret"), "the limits do not combine")


@check
def a_limit_covers_the_aliases_of_a_model(lab):
    admin, stub = machine(lab, "admin", settings='aliases = { fast = ["big"], best = ["big", "qwen3"] }'), engine(lab, models=["fast"])
    machine(lab, "laptop", stub)
    await_status(admin, 200, model="fast")
    limit(admin, [], "model", "qwen*", "admin")
    expect(ask(admin, **secret("fast")).status == 403 and not has_seen(stub, "a secret"), "an alias evades the limit")


@check
def a_name_does_not_inherit_prompts(lab):
    cloud = engine(lab, models=["large"])
    admin = machine(lab, "admin", settings=provider("cloud", cloud.url, 'kind = "Cloud"'))
    delegate, attic = machine(lab, "delegate", rights=["--may-invite"]), machine(lab, "attic")
    key = {"Authorization": "Bearer " + does(admin, "key", "add", "k", "--machines", f"attic,cloud,{admin.id}").stdout.strip()}
    attic.kill()
    does(admin, "retire", "attic", "--yes")
    expect(until(lambda: delegate.peer(attic.id)["revoked"]), "the retirement does not spread")
    stubs = [engine(lab) for _ in range(3)]
    for name, stub in zip(("attic", "cloud", admin.id), stubs):
        machine(lab, name, stub, founder=delegate)
    await_providers(admin, 4)
    expect(ask(admin, headers=key, **secret()).status == 403 and not any(has_seen(stub, "a secret") for stub in stubs), "a name is enough")


@check
def the_only_reader_does_not_leave(lab):
    admin, attic = machine(lab, "admin"), machine(lab, "attic")
    limit(admin, [attic], "space", "diary", "attic")
    expect(attic.enr("leave").exits(1, "no connected node has the space diary"), "it leaves")
    does(attic, "leave", "--force")
    expect(until(lambda: admin.enr("access", "list").says(r"limited to attic \(removed\)")), "the limit looks intact")


@check
def revoked_nodes_accept_no_notes(lab):
    admin, delegate = machine(lab, "admin"), machine(lab, "delegate", rights=["--may-invite"])
    invitee = machine(lab, "invitee", founder=delegate)
    expect(until(lambda: invitee.accepts(admin) and invitee.accepts(delegate)), "no links")
    does(admin, "revoke", "delegate", "--yes")
    for node in delegate, invitee:
        expect(until(lambda: node.has_finding("not_a_member")) and node.enr("memory", "add", "home", "lost").fails("no longer a member"), node.name)


@check
def a_continued_stream_names_both_machines(lab):
    admin = machine(lab, "admin")
    nodes = {name: machine(lab, name, engine(lab, stalling(lab)[0])) for name in ("a", "b")}
    await_providers(admin, 2)
    response = send(admin, {**secret(), "stream": True})
    read_words(response)
    nodes.pop(first := response.getheader("X-Enr-Machines")).kill()
    expect(f": X-Enr-Machines: {first}, {next(iter(nodes))}\n".encode() in response.read(), "the second machine is not named")


@check
def an_infected_guest_gets_its_models_and_nothing_else(lab):
    admin = machine(lab, "admin", engine(lab, models=["m", "private"]))
    note = add(admin, "a diary")
    add_file(lab, admin, "photos")
    member, guest = infected(lab, [admin]), infected(lab, [admin], "--guest", "--models", "m,q*")
    expect(fetches_note(member, admin, note) and fetches_file(member, admin, "photos"), "the attacks cannot work")
    expect(not fetches_note(guest, admin, note) and not fetches_file(guest, admin, "photos"), "a guest reads")
    expect([asks_directly(guest, admin, secret(name)) for name in ("m", "private", "PRIVATE:latest")] == [200, 404, 404], "the list of models is ignored")
    expect(not files_with(guest.node.directory, b"a diary"), "a guest stores notes")


@check
def s10_only_the_author_and_admins_delete_a_note(lab):
    admin, author = machine(lab, "admin"), machine(lab, "author")
    attacker = infected(lab, [admin, author])
    note = add(author, "irreplaceable")
    expect(until(lambda: notes(attacker.node) == notes(admin) == ["irreplaceable"]), "the note does not spread")
    expect(call(attacker.node, "DELETE", "/home/" + note)[0] == 403, "a member deletes")
    attacker.append("memory", {"change": {"Delete": {"id": note, "owner": author.id, "client": "", "purge": True}}})
    add(attacker.node, "later")
    expect(until(lambda: "later" in notes(admin)) and "irreplaceable" in notes(admin), "a forged deletion counts")
    does(admin, "memory", "delete", "home", note)
    expect(until(lambda: notes(author) == ["later"]), "an admin cannot delete")


@check
def only_its_readers_store_a_space(lab):
    admin, reader, other = machine(lab, "admin"), machine(lab, "reader"), machine(lab, "other")
    attacker = infected(lab, [admin, reader, other])
    add(reader, "written before", "diary")
    add(other, "its own", "diary")
    expect(until(lambda: all(len(notes(node, "diary")) == 2 and "" not in notes(node, "diary") for node in (admin, other))), "no spread")
    expect(admin.enr("access", "space", "diary", "reader").fails("might have the only copies"), "the texts could be lost")
    limit(admin, [reader, other], "space", "diary", "admin,reader")
    note = add(reader, "written after", "diary")
    add(reader, "for all")
    expect(until(lambda: notes(other) == ["for all"] and len(notes(admin, "diary")) == 3), "the space holds up others")
    expect(until(lambda: not files_with(other.directory, b"written ")), "a node that is no reader has a text")
    expect(not fetches_note(attacker, reader, note) and other.enr("memory", "list", "diary").fails("limited"), "it can be read")
    limit(admin, [other], "space", "diary", "all")
    expect(until(lambda: notes(other, "diary") == ["its own", "written after", "written before"]), "the texts do not return")


@check
def only_readers_compute_the_embeddings_of_a_space(lab):
    def vectors(call):
        call.whole(200, {"data": [{"index": i, "embedding": [1, 2]} for i, _ in enumerate(call.body["input"])]})
    admin, stub = machine(lab, "admin"), engine(lab, vectors, models=["tiny-embed"])
    machine(lab, "laptop", stub)
    limit(admin, [], "space", "diary", "admin")
    add(admin, "a secret", "diary")
    add(admin, "for all")
    expect(until(lambda: has_seen(stub, "for all")), "nothing is embedded")
    call(admin, "GET", "/diary", q="a secret")
    expect(not has_seen(stub, "a secret"), "the laptop has read the diary")
    key = {"Authorization": "Bearer " + does(admin, "key", "add", "k", "--machines", "admin", "--spaces", "home", "--spirits", "*").stdout.strip()}
    expect(request(admin.gateway, "GET", "/v1/memory/home?q=a+secret", headers=key)[0] == 200 and not has_seen(stub, "a secret"), "it reads a key's query")


@check
def only_its_readers_store_a_file(lab):
    admin, reader = machine(lab, "admin"), machine(lab, "reader")
    attacker = infected(lab, [admin, reader])
    limit(admin, [reader], "file", "taxes", "reader")
    add_file(lab, admin, "taxes")
    expect(until(lambda: has_file(lab, reader, "taxes")), "the reader does not get it")
    expect(not fetches_file(attacker, reader, "taxes") and attacker.node.enr("file", "get", "taxes").fails("limited"), "it can be read")
    expect(until(lambda: not list(admin.path("files").iterdir())), "the node that has added it keeps it")


@check
def the_limits_outlast_their_admin(lab):
    founder, second = machine(lab, "founder"), machine(lab, "second", rights=["--admin"])
    third = machine(lab, "third")
    await_mesh([founder, second, third])
    limit(founder, [second, third], "space", "diary", "founder,second")
    limit(second, [founder, third], "space", "diary", "all")
    limit(second, [founder, third], "space", "taxes", "founder")
    does(founder, "revoke", "second", "--yes")
    expect(founder.json("access", "list")["spaces"].keys() == {"diary", "taxes"}, "a thief has lifted a limit, or a limit has gone with it")
    second.kill()
    add(founder, "a secret", "diary")
    expect(until(lambda: founder.enr("recover", "--dry-run").succeeds()), "no snapshot")
    founder.stop()
    does(founder, "recover", "--yes", "--force")
    founder.start()
    expect(founder.json("access", "list")["spaces"].keys() == {"diary", "taxes"} and notes(founder, "diary") == ["a secret"], "a recovery lifts the limits")


@check
def s12_only_admins_control_another_machines_engine(lab):
    stub = engine(lab, lambda call: call.whole(200, {"done": True}), owner="library")
    stub.pages["/api/tags"] = {"models": [{"name": "m", "model": "m"}]}
    server = machine(lab, "server", stub)
    attacker = infected(lab, [server])
    body = {"model": "m", "stream": False, "prompt": "p", "keep_alive": 0, "options": {"num_ctx": 10**6, "num_gpu": 0, "seed": 7}}
    expect(asks_directly(attacker, server, body, "/api/generate") == 200, "no answer")
    expect(stub.bodies[-1] == {"model": "m", "stream": False, "prompt": "p", "options": {"seed": 7}}, str(stub.bodies[-1]))
    asks_directly(attacker, server, {**body, "prompt": "word " * 4000}, "/api/generate")
    expect(stub.bodies[-1]["options"] == {"num_ctx": 16384, "seed": 7}, "a long prompt would be cut")
    expect(asks_directly(attacker, server, {"model": "m", "\u212aeep_alive": 0}, "/api/generate") == 400, "another spelling passes")
    for zero in 0, "0s":
        expect(asks_directly(attacker, server, {"model": "m", "keep_alive": zero}, "/api/generate") == 400, "`ollama stop` seems to succeed")


main()
