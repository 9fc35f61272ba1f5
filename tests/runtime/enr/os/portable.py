# RUN
# CHECKS: 7
# LONG
# WAITS: it tests other system calls than the simulated ones
# NEEDS: enr:spirits enr:linux namespaces
"""A node with the code for macOS, which cannot isolate anything, in a network with Linux nodes."""
import json
import os
import pathlib

from gateway.client import together
from gateway.household import ask, await_status, engine, machine
from inference import ask as inference
from inference import machines
from lab import check, expect, main, run, until
from lab.commands import cc
from lab.nodes import BUILD
from spirits import projects

PORTABLE = str(BUILD.resolve() / "os/enr-portable")
HERE = pathlib.Path(__file__).resolve().parent
SERVICE = '\n[[services]]\nname = "{}"\ncommand = ["sleep", "600"]\nport = {}\nisolate = {}\n'
# What macOS does without the Local Network permission.
DENIAL = """#include <errno.h>
long sendto(void) { errno = EHOSTUNREACH; return -1; }
"""


def as_mac(node, settings="", **options):
    node.stop()
    node.program = PORTABLE
    node.write("enr.toml", settings, "a")
    expect(node.start(**options), "the portable node does not start")
    return node


def services_on(node):
    return [one["name"] for one in json.loads(node.request("GET", "/v1/services")[1])["services"] if one["runs_here"]]


def is_alive(pid):
    stat = pathlib.Path(f"/proc/{pid}/stat")
    return stat.exists() and stat.read_text().split()[2] != "Z"


@check
def the_gateway_streams_to_many_clients_without_epoll(lab):
    mac = as_mac(machine(lab, "mac", engine(lab, slots=64)))
    await_status(mac, 200)
    answers = together(40, lambda _: ask(mac, stream=True))
    expect(all(answer.good for answer in answers), lambda: str([str(one) for one in answers if not one.good]))


@check
def an_isolated_service_runs_on_another_member(lab):
    isolated = SERVICE.format("isolated", lab.port(), "true")
    linux = lab.found(isolated)
    mac = as_mac(lab.member(linux), isolated + SERVICE.format("trusted", lab.port(), "false"))
    expect(until(lambda: services_on(linux) == ["isolated"] and services_on(mac) == ["trusted"]),
           lambda: f"{services_on(linux)} and {services_on(mac)}")
    expect(mac.enr("doctor").succeeds("cannot isolate the service isolated", "isolate = false"), "enr doctor is silent")


@check
def a_child_dies_with_its_node(lab):
    file = lab.path("pid")
    service = SERVICE.format("child", lab.port(), "false").replace('"sleep", "600"', f'"sh", "-c", "echo $$ >{file}; exec sleep 600"')
    mac = as_mac(lab.found(), service)
    pid = expect(until(lambda: int(file.read_text())), "the service does not start")
    mac.kill()
    expect(until(lambda: not is_alive(pid)), "the service has outlived the node")


@check
def a_spirit_runs_on_another_member(lab):
    mac = as_mac(machine(lab, "mac"))
    projects.deploy(mac, projects.project(lab, "echo", "input"))
    projects.await_spirits(mac, "echo")
    alone = projects.flat(json.loads(mac.request("POST", "/v1/spirits/run?name=echo", b"Hi")[1]))
    projects.has(alone, ending="Refused", error="cannot isolate a Spirit")
    projects.await_spirits(machine(lab, "linux"), "echo")
    projects.has(projects.run(mac, "echo", "Hi"), node="linux", output="Hi")


@check
def an_engine_runs_once_the_owner_agrees(lab):
    machines.install(lab)
    mac = machines.machine(lab, machines.WHOLE_MB)
    agreed = mac.read("enr.toml").decode()
    mac.write("enr.toml", agreed.replace("isolate = false", ""))
    machines.await_fleet(lab)
    machines.declare(lab)
    as_mac(mac)
    expect(mac.enr("doctor").says("cannot isolate .*llama-server") and not mac.has_logged("node.start_failed")
           and machines.model_of(mac)["reason"] != "Ready", "the engine is not withheld")
    mac.write("enr.toml", agreed)
    as_mac(mac)
    machines.await_placements(lab)
    expect("".join(inference.tokens(mac.gateway, "m")), "the model does not answer")


@check
def the_doctor_recognizes_the_local_network_permission(lab):
    run("sh", "-c", "ip link add lan type veth peer other && ip address add 10.9.0.1/24 dev lan && "
        "ip link set lan up && ip link set other up")
    lab.path("deny.c").write_text(DENIAL)
    expect(cc("-shared", "-fPIC", "-o", lab.path("deny.so"), lab.path("deny.c")).succeeds(), "cc fails")
    mac = as_mac(lab.found())
    expect(not mac.enr("doctor").says("Local Network"), "a false alarm")
    as_mac(mac, environment={"LD_PRELOAD": str(lab.path("deny.so")),
                             "ASAN_OPTIONS": os.environ.get("ASAN_OPTIONS", "") + ":verify_asan_link_order=0"})
    expect(mac.enr("doctor").exits(1, "Privacy & Security > Local Network"), "enr doctor is silent")


@check
def launchd_gets_a_daemon(lab):
    node = lab.found(start=False)
    lab.path("root/daemons").mkdir(parents=True)
    # A new root has the directory /Library, so that the machine stays unchanged.
    script = f"""cd {lab.path("root")} && mkdir -p new && mount -t tmpfs none new && cd new
        for entry in /*; do if [ -h $entry ]; then cp -P $entry .; elif [ -d $entry ] && [ $entry != /Library ]; then
            mkdir .$entry && mount --rbind $entry .$entry; fi; done
        mkdir -p Library/LaunchDaemons && mount --bind ../daemons Library/LaunchDaemons
        PATH={HERE}:$PATH exec chroot . "$@" """

    def enr(*words):
        return run("unshare", "-m", "sh", "-ec", script, "-", PORTABLE, "node", *words, "--config", node.config)
    result = enr("install")
    expect(result.succeeds("starts with this machine") and node.status(), result.output)
    result = enr("uninstall")
    expect(result.succeeds("data is still") and not list(lab.path("root/daemons").iterdir()), result.output)
    expect(until(lambda: not node.path("enr.sock").exists()), "the node still runs")


main()
