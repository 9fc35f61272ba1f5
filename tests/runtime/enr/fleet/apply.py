# RUN
# CHECKS: 6
# LONG
# SIMULATED
# NEEDS: enr:gateway
"""Checks of the desired state. A stub replaces llama.cpp.

The stub's model has six layers with 16 MB of cache each, and almost no weights. So a head or a
worker needs 33 MB, and 16 MB more for each layer.
"""
import functools
import hashlib
import http.server
import json
import os
import pathlib
import subprocess
import threading

from federation.partners import share
from keys.clients import add_key, bearer, fails, succeeds
from lab import ENR, check, enr, expect, main, request, until
from lab.models import install, write_model

MODEL = '[[models]]\nname = "m"\nfile = "m.gguf"\nmax_latency_ms = 3000\n'


def machine(lab, settings=""):
    name, port = f"n{len(lab.nodes) + 1}", lab.port()
    settings += f'\n[gateway]\naddress = "127.0.0.1:{port}"\ndiscover_ports = []\n'
    options = {"options": ["--name", name]}
    node = lab.member(lab.nodes[0], settings, **options) if lab.nodes else lab.found(settings, **options)
    node.name, node.gateway = name, port
    return node


def model_host(lab, memory_mb):
    if not lab.nodes:
        write_model(os.path.join(lab.directory, "m.gguf"))
        install(lab.directory)
    return machine(lab, f'[budget]\nmemory_mb = {memory_mb}\n[inference]\nisolate = false\n'
                        f'server = "{lab.directory}/llama-server"\nworker = "{lab.directory}/rpc-server"\n')


def write(lab, text, name="fleet.toml"):
    path = pathlib.Path(lab.directory, name)
    path.write_text(text)
    return str(path)


def run(lab, command, text, *options):
    words = ["apply", "--dry-run"] if command == "plan" else [command]
    return json.loads(succeeds(lab.nodes[0].enr(*words, write(lab, text), "--json", *options)))


def steps(result):
    return [(one["action"], one["kind"], one["name"]) for one in result["changes"]]


def fleet(node):
    return json.loads(node.request("GET", "/v1/fleet")[1])


def await_reason(node, kind, reason):
    return expect(until(lambda: (one := fleet(node)[kind][0])["reason"] == reason and one),
                  lambda: f"not {reason}: {fleet(node)}")


def shards(model):
    return [sorted((shard["layers"], shard["memory_mb"]) for shard in one["shards"])
            for one in model["placements"]]


@check
def a_model_is_explained_split_kept_and_removed(lab):
    first = model_host(lab, 90)
    await_reason(first, "nodes", "Ready")
    plan = run(lab, "plan", MODEL)
    expect(steps(plan) == [("add", "model", "m")] and plan["warnings"][0]["reason"] == "InsufficientMemory"
           and "needs 129 MB" in plan["warnings"][0]["message"], str(plan))

    second = model_host(lab, 90)
    expect(until(lambda: ("place", "model", "m") in steps(run(lab, "plan", MODEL))), "no split is planned")
    expect("split over" in succeeds(first.enr("apply", "--dry-run", write(lab, MODEL))), "the plan does not name the nodes")
    expect(not fleet(first)["models"] and "m.gguf" not in succeeds(first.enr("file", "list")),
           "a plan has changed something")

    expect(run(lab, "apply", MODEL)["changed"], "the apply reports no change")
    model = await_reason(second, "models", "Ready")
    expect(model["ready"] and shards(model) == [[(3, 81), (3, 81)]], str(model))
    expect(run(lab, "apply", MODEL) == {"changed": False, "changes": [], "warnings": [], "secrets": {}},
           "a second apply is not empty")
    expect(not run(lab, "plan", MODEL)["changed"], "a plan finds another hash than the apply")
    fails(second.enr("apply", write(lab, "")), "only an admin")

    model_host(lab, 500)
    expect(until(lambda: len(fleet(first)["nodes"]) == 3), "the third node is missing")
    result = run(lab, "apply", MODEL + "standby = 1\n")
    expect([one["reason"] for one in result["changes"]] == ["standby 0 -> 1", "a standby, whole on n3 (6 layers on the CPU); about 1000 tokens/s"], str(result))
    expect(until(lambda: shards(fleet(second)["models"][0]) == [[(3, 81), (3, 81)], [(6, 129)]]), lambda: str(fleet(second)))

    status, text = fleet(first), succeeds(first.enr("fleet"))
    ram_gb = (status["nodes"][0]["ram_bytes"] + status["nodes"][0]["vram_bytes"] + 2**29) // 2**30
    expect(status["totals"]["memory"] == 3 * ram_gb and status["totals"]["cpu_cores"] == 3 * os.cpu_count(), str(status))
    expect([(tier["memory_gb"], bool(tier["nodes"])) for tier in status["tiers"]] ==
           [(size, size * 1024 <= 3 * (ram_gb * 9216 // 10)) for size in (32, 256, 512, 1024)], str(status))
    expect("model m (manager default)" in text and "129 / 500" in text, text)

    expect(steps(run(lab, "apply", "")) == [("remove", "model", "m")] + 2 * [("stop", "model", "m")], "not removed")
    expect(until(lambda: all(node.metric("fleet_chains") == 0 for node in lab.nodes)), "the chains stay")


@check
def the_files_of_models_get_free_names_and_stay(lab):
    node = machine(lab)
    def new_model(name):
        path = pathlib.Path(lab.directory, name)
        write_model(path)
        return hashlib.sha256(path.read_bytes()).hexdigest()
    def apply(source, digest):
        text = MODEL.replace("m.gguf", source)
        expect(run(lab, "apply", text)["changed"], f"{source} changes nothing")
        expect(fleet(node)["models"][0]["file"] == "sha256:" + digest, source)
        expect(not run(lab, "apply", text)["changed"] and not run(lab, "plan", text)["changed"],
               "it changes again")
    apply("my model.gguf", new_model("my model.gguf"))
    apply("my model.gguf", second := new_model("my model.gguf"))
    for reference in (f"my-model.gguf-{second[:12]}", "sha256:" + second):
        fails(node.enr("file", "remove", reference), "the model m needs")
    succeeds(node.enr("file", "remove", "my-model.gguf"))

    downloads = []
    class Origin(http.server.SimpleHTTPRequestHandler):
        def log_request(self, *_):
            downloads.append(self.path)
    handler = functools.partial(Origin, directory=lab.directory)
    with http.server.HTTPServer(("127.0.0.1", lab.port()), handler) as server:
        threading.Thread(target=server.serve_forever, daemon=True).start()
        url = f"http://127.0.0.1:{server.server_port}/m.gguf?token=hunter2"
        apply(url, new_model("m.gguf"))
        server.shutdown()
    expect(len(downloads) == 1, str(downloads))
    changes = str(run(lab, "plan", MODEL)["changes"])
    expect("/m.gguf#" in changes and "hunter2" not in changes,
           f"the logs have the URL's query: {changes}")

    path = write(lab, MODEL.replace('"m"', '"r"'))
    succeeds(node.enr("apply", path, "--manager", "run-r-454349"))
    fails(node.enr("apply", path), "enr run --stop r")


@check
def keys_are_created_repaired_replaced_and_removed(lab):
    node = machine(lab)
    def works(token):
        return request(node.gateway, "GET", "/v1/models", headers=bearer(token))[0] == 200
    key = '[[keys]]\nname = "anna"\nmodels = ["a*", "b"]\nuntil = "2099-01-01"\ntokens_per_day = 5\n'
    expect(run(lab, "plan", key)["secrets"] == {} and not node.status()["api_keys"]["keys"], "a plan adds a key")
    token = run(lab, "apply", key)["secrets"]["anna"]
    expect(works(token) and "models = a*,b" in node.status()["api_keys"]["keys"][0]["caveats"], "the key is wrong")
    node.stop()
    node.start()
    expect(not run(lab, "apply", key)["changed"] and works(token), "a second apply changes the key")

    succeeds(node.enr("key", "remove", "anna"))
    await_reason(node, "keys", "Missing")
    repaired = run(lab, "apply", key)["secrets"]["anna"]
    replaced = run(lab, "apply", key + "cloud = true\n")["secrets"]["anna"]
    expect(works(replaced) and not works(repaired), "changed limits do not replace the key")

    fails(node.enr("apply", write(lab, key), "--manager", "other"), "belongs to the manager default")
    expect(not run(lab, "apply", "", "--manager", "other")["changed"] and works(replaced), "a manager touches another")
    own = add_key(node, "bob", "--models", "x")
    fails(node.enr("apply", write(lab, '[[keys]]\nname = "bob"\n')), "another key has the name bob")
    expect(steps(run(lab, "apply", "")) == [("remove", "key", "anna")] and not works(replaced) and works(own),
           "the wrong key is removed")


@check
def a_service_is_scaled_up_and_down(lab):
    service = f'[[services]]\nname = "s"\ncommand = ["sleep", "999"]\nport = {lab.port()}\nisolate = false\n'
    nodes = [machine(lab, service) for _ in range(2)]
    def await_replicas(count):
        def running():
            return sum(node.log().count("service.started") - node.log().count("service.exited") for node in nodes)
        expect(until(lambda: running() == count), lambda: f"{running()} replicas instead of {count}")
    run(lab, "apply", '[[services]]\nname = "s"\nreplicas = 2\n')
    await_replicas(2)
    await_reason(nodes[1], "services", "Ready")
    run(lab, "apply", '[[services]]\nname = "other"\nreplicas = 1\n')
    await_replicas(1)
    await_reason(nodes[1], "services", "NotConfigured")


@check
def a_bad_file_is_refused_with_its_place(lab):
    node = machine(lab)
    write(lab, "not a model", "m.gguf")
    for text, words in [('[[models]]\nname = "m"\nfile = "x"\nreplicas = 0\n', "fleet.toml:4: models[0].replicas"),
                        ('[[models]]\nname = "-m"\nfile = "x"\n', "fleet.toml:2: models[0].name"),
                        ('[[keys]]\nname = "a"\nuntil = "30d"\n', "until_is_a_date_or_a_time"),
                        ('[[keys]]\nname = "a"\nonly = ["x"]\n', "the key a: "),
                        ('[[keys]]\nname = "a"\n[[keys]]\nname = "a"\n', "declared twice"),
                        ('[[model]]\nname = "m"\n',
                         "fleet.toml:1: model: unknown field; expected one of models, "),
                        (MODEL + "replica = 2\n",
                         "models[0].replica: unknown field; expected one of name, file, "),
                        ('[models]\nname = "m"\n', "start each with [[models]]"),
                        ('[[keys]]\nname = "a"\nmodels = "m"\n',
                         "keys[0].models: expected a list in brackets"),
                        (MODEL.replace("m.gguf", "./x.gguf"),
                         f"cannot find {lab.directory}/./x.gguf"),
                        (MODEL, "m.gguf: ")]:
        fails(node.enr("apply", write(lab, text)), words)
    fails(node.enr("apply", write(lab, '{"keys": [\n{"name": 1}]}', "fleet.json")), "fleet.json:2: keys[0].name")
    fails(node.enr("apply", write(lab, ""), "--manager", "A B"), "--manager")
    expect("Nothing is declared" in succeeds(node.enr("fleet")), "a refused file has declared something")


@check
def partners_and_spirits_follow_the_file(lab):
    node = machine(lab)
    lender = lab.found('[gateway]\naddress = ""\ndiscover_ports = []\n')
    text = f'[[partners]]\nname = "friend"\ninvitation = "{share(lender, "us", "--blocks")}"\n'
    kinds = ["partner"]
    if enr("spirit", "--help").returncode == 0:
        directory = os.path.join(lab.directory, "hello")
        subprocess.run([ENR, "spirit", "new", "hello"], cwd=lab.directory, check=True,
                       capture_output=True)
        succeeds(enr("spirit", "build", directory))
        text += '[[spirits]]\npackage = "hello/hello.spirit"\n'
        kinds.append("spirit")
    expect(sorted(kind for _, kind, _ in steps(run(lab, "apply", text))) == kinds, "not added")
    for kind in kinds:
        await_reason(node, kind + "s", "Ready")
    expect(not run(lab, "apply", text)["changed"], "a second apply changes something")

    result = node.enr("apply", write(lab, '[[partners]]\nname = "bad"\ninvitation = "x"\n[[keys]]\nname = "k"\n'), "--json")
    expect(result.returncode == 2 and list(json.loads(result.stdout)["secrets"]) == ["k"], result.output)
    await_reason(node, "partners", "Missing")
    expect(not node.status()["spirits"] and not node.status()["federation"]["partners"], "not removed")


main()
