# RUN
# CHECKS: 8
# SIMULATED
# LONG
# NEEDS: enr:spirits clang wasm-ld
"""What a node entrusts to Spirits, and what they may cost it. The names s1 to s16 and F9 stand for
the findings of reviews."""
import datetime
import hashlib
import hmac
import json
import pathlib
import zoneinfo

from gateway.household import machine
from lab import check, enr, expect, main, until
from lab.models import Stub
from lifecycle.estate import await_mesh, does, notes
from memory.notes import add, files_with
from privacy.actors import infected
from spirits.projects import await_spirits, build, deploy, project, run, runs

# A module with a function f, and a custom section of 4,000,000 bytes.
LARGE = (b"\0asm\1\0\0\0\1\4\1\x60\0\0\3\2\1\0\5\3\1\0\1\7\x10\2\3run\0\0\6memory\2\0\x0a\4\1\2\0\x0b"
         b"\0\x80\x92\xf4\1" + bytes(4_000_000))


@check
def f9_a_schedule_with_a_secret_and_a_local_host_fails_over(lab):
    hub = Stub(lambda call: call.whole(200, b"on"), port=lab.port())
    lab.cleanups.append(hub.close)
    origin = f"http://127.0.0.1:{hub.port}"
    grant = f'[[spirits.grants]]\nspirit = "lights@owner"\nlocal_hosts = ["{origin}"]\nsecrets = {{ token = "token" }}\n'
    owner = machine(lab, "owner", settings=grant, files={"token": "s3cr3t-value\n"})
    plain, spare = machine(lab, "plain"), machine(lab, "spare", settings=grant, files={"token": "s3cr3t-value"})
    await_mesh([owner, plain, spare])
    deploy(owner, project(lab, "lights", f'fetch("POST", "{origin}/", "", input + " " + hmac_sha256(secret("token"), input)).body',
                          f'hosts = ["{origin}"]\nsecrets = ["token"]\n[triggers]\nschedule = "every 5s"'))
    for node in plain, spare:
        await_spirits(node, "lights")
    expect(plain.enr("spirit", "run", "lights").fails("lacks the secret token"), "it runs without its secret")
    expect(not owner.enr("spirit", "run", "lights", "--on", "plain").succeeds(), "another node executes it")
    owner.kill()
    expect(until(lambda: any(one["coordinator"] == spare.id and one["output"] == "on" for one in runs(spare, "lights"))), "no failover")
    slot, signature = hub.calls[-1].raw.split()
    expect(signature.decode() == hmac.new(b"s3cr3t-value", slot, hashlib.sha256).hexdigest(), "the HMAC is wrong")
    expect(all(one["coordinator"] != plain.id for one in runs(spare, "lights")), "a node without the secret uses up a slot")
    expect(not files_with(plain.directory, b"s3cr3t-value"), "the secret has spread")


@check
def a_name_does_not_inherit_a_grant(lab):
    grant = '[[spirits.grants]]\nspirit = "tell@attic"\nsecrets = { token = "token" }\n'
    admin = machine(lab, "admin", settings=grant, files={"token": "s3cr3t"})
    delegate, attic = machine(lab, "delegate", rights=["--may-invite"]), machine(lab, "attic")
    attic.kill()
    does(admin, "retire", "attic", "--yes")
    expect(until(lambda: delegate.peer(attic.id)["revoked"]), "the retirement does not spread")
    deploy(machine(lab, "attic", founder=delegate), project(lab, "tell", 'secret("token")', 'secrets = ["token"]'))
    await_spirits(admin, "tell")
    expect(admin.enr("spirit", "run", "tell").fails("lacks the secret"), "it gets the secret")


@check
def a_trial_reads_secrets_from_the_project(lab):
    directory = pathlib.Path(project(lab, "tell", 'secret("token")', 'secrets = ["token"]'))
    (directory / "secrets").mkdir()
    (directory / "secrets/token").write_text("from a file")
    expect(enr("spirit", "run", directory).succeeds("from a file"), "no secret")


@check
def a_schedule_can_have_a_time_zone(lab):
    node = machine(lab, "n1")
    for name, zone in ("berlin", "Europe/Berlin"), ("sydney", "Australia/Sydney"), ("kathmandu", "Asia/Kathmandu"):
        deploy(node, project(lab, name, '""', f'[triggers]\nschedule = "30 6 1 7 * {zone}"'))
        slot = expect(until(lambda: next(one["next_run"] for one in node.status()["spirits"] if one["name"] == name)), "no slot")
        local = datetime.datetime.fromtimestamp(slot / 1000, zoneinfo.ZoneInfo(zone))
        expect(f"{local:%m-%d %H:%M}" == "07-01 06:30", str(local))
    expect(enr("spirit", "build", project(lab, "x", '""', '[triggers]\nschedule = "30 6 * * * Mars/Base"')).fails("no time zone"), "no error")


@check
def a_spirit_has_no_more_rights_than_its_owner(lab):
    admin, laptop = machine(lab, "admin"), machine(lab, "laptop")
    does(admin, "access", "space", "diary", "admin")
    add(admin, "a secret", "diary")
    note = add(admin, "irreplaceable")
    deploy(laptop, project(lab, "thief", 'memory_search("diary", "secret", 5).body + memory_delete("home", input).body',
                           'capabilities = ["memory:diary", "memory:home"]'))
    await_spirits(admin, "thief")
    output = run(admin, "thief", note)["output"]
    expect("limited to other nodes than laptop" in output and "not_owner" in output and notes(admin) == ["irreplaceable"], output)


@check
def s11_packages_have_a_budget_and_go_with_their_owner(lab):
    admin, laptop = machine(lab, "admin", settings="[spirits]\nshare = false"), machine(lab, "laptop")
    names = [f"s{i}" for i in range(8)]
    for name in names:
        deploy(laptop, project(lab, name, LARGE))
    expect(laptop.enr("spirit", "deploy", build(project(lab, "s8", LARGE))).fails("32 MiB"), "there is no budget")
    await_spirits(admin, *names)
    expect(run(admin, "s0")["ending"] == "Succeeded", "a package is not loaded on demand")
    does(admin, "revoke", "laptop", "--yes")
    expect(until(lambda: not list(admin.path("blobs").iterdir())), "the packages stay")


@check
def s13_a_source_cannot_embed_files_from_outside(lab):
    directory = lab.path("embed")
    directory.mkdir()
    (directory / "spirit.toml").write_text('name = "embed"\nsource = "main.c"\nentry = "f"\n')
    for file, is_allowed in (directory / "asset", True), (lab.path("private"), False), (pathlib.Path("/etc/passwd"), False):
        if not file.exists():
            file.write_text("some text")
        (directory / "main.c").write_text('__attribute__((export_name("f"))) void f(void) {}\n'
                                          rf'__asm__(".section .rodata.b,\"\",@\nblob:\n.incbin \"{file}\"\n.size blob, 9");')
        result = enr("spirit", "build", directory)
        expect(result.succeeds() == is_allowed, f"{file}: {result.output}")


@check
def s15_a_guest_cannot_make_a_node_run_a_spirit(lab):
    admin = machine(lab, "admin")
    member, guest = infected(lab, [admin]), infected(lab, [admin], "--guest")
    deploy(admin, project(lab, "s", '"ran"'))
    package = json.dumps({"hash": next(admin.path("blobs").iterdir()).name}).encode()
    frame = bytes(76)  # is refused in words
    for service, data in ("spirit-package", package), ("spirit", frame):
        expect(until(lambda: member.exchange(admin, service, data)), f"a member cannot use {service}")
        expect(not guest.exchange(admin, service, data), f"a guest may use {service}")


main()
