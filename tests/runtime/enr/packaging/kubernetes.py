"""Creates, changes and deletes resources with kubectl, and checks the effects at the node."""
import base64
import json
import os
import pathlib
import subprocess

from gateway.client import chat
from gateway.household import engine, machine
from lab import TIMEOUT_S, check, expect, main, report, request, until
from lab.models import install, write_model
from operators import Operator, key_ids

MANIFESTS = pathlib.Path(__file__).resolve().parents[4] / "runtime/enr/packaging/kubernetes"


class Cluster:
    def __init__(self, lab):
        self.lab, self.port, self.etcd = lab, lab.port(), f"http://127.0.0.1:{lab.port()}"
        self.url, self.ca_file = f"https://127.0.0.1:{self.port}", lab.directory + "/certs/apiserver.crt"
        self.admin = os.urandom(16).hex()
        pathlib.Path(lab.directory, "tokens.csv").write_text(self.admin + ",admin,1,system:masters\n")
        self.spawn("openssl", "genrsa", "-out", "accounts.key", "2048").wait()
        self.spawn("etcd", "--data-dir", "etcd", "--listen-client-urls", self.etcd,
                   "--advertise-client-urls", self.etcd, "--listen-peer-urls", f"http://127.0.0.1:{lab.port()}")
        self.start()

    def spawn(self, *command):
        return self.lab.spawn(*command, cwd=self.lab.directory)

    def start(self):
        self.server = self.spawn(
            "kube-apiserver", "--etcd-servers", self.etcd, "--bind-address", "127.0.0.1",
            "--secure-port", str(self.port), "--cert-dir", "certs", "--advertise-address", "127.0.0.1",
            "--endpoint-reconciler-type", "none", "--token-auth-file", "tokens.csv",
            "--authorization-mode", "RBAC", "--service-account-issuer", self.url,
            "--service-account-key-file", "accounts.key", "--service-account-signing-key-file", "accounts.key",
            "--service-cluster-ip-range", "192.0.2.0/24")
        expect(until(lambda: self.run("get", "--raw", "/readyz").returncode == 0),
               lambda: self.server.result().output[-2000:])

    def run(self, *arguments, stdin=""):
        return subprocess.run(["kubectl", "--server", self.url, "--certificate-authority", self.ca_file,
                               "--token", self.admin, "--namespace", "enr", *arguments],
                              input=stdin, capture_output=True, text=True,
                              env={**os.environ, "HOME": self.lab.directory, "KUBECONFIG": os.devnull})

    def kubectl(self, *arguments, stdin=""):
        result = self.run(*arguments, stdin=stdin)
        expect(result.returncode == 0, lambda: f"kubectl {arguments}: {result.stderr}" +
               self.run("get", "enr", "-o", "yaml").stdout)
        return result.stdout

    def apply(self, kind, name, /, **spec):
        self.kubectl("apply", "-f", "-", stdin=resource(kind, name, spec))

    def await_ready(self, *names):
        self.kubectl("wait", "--for", "condition=Ready", f"--timeout={TIMEOUT_S}s", *names)

    def await_reason(self, name, reason):
        """Returns the message."""
        self.kubectl("wait", "--for", "jsonpath={.status.conditions[0].reason}=" + reason,
                     f"--timeout={TIMEOUT_S}s", name)
        return self.kubectl("get", name, "-o", "jsonpath={.status.conditions[0].message}")

    def token(self, key):
        return base64.b64decode(self.run("get", "secret/enr-key-" + key, "-o", "jsonpath={.data.token}").stdout).decode()


def resource(kind, name, spec):
    return json.dumps({"apiVersion": "enr.internal/v1alpha1", "kind": kind, "metadata": {"name": name}, "spec": spec})


def ask(node, token, model):
    return request(node.gateway, "POST", "/v1/chat/completions", json.dumps(chat(model=model, stream=True)),
                   {"Authorization": "Bearer " + token}, seconds=TIMEOUT_S)[0]


def declared(node, kind):
    return {entry["name"]: entry for entry in json.loads(node.enr("fleet", "--json").stdout)[kind]}


def manifests_are_accepted(cluster):
    cluster.kubectl("apply", "--validate=strict", "--kustomize", MANIFESTS)
    cluster.kubectl("wait", "--for", "condition=Established", "crd", "--all", f"--timeout={TIMEOUT_S}s")
    account = "--as=system:serviceaccount:enr:enr-operator"
    for action in ["list secrets", "delete secrets", "patch models.enr.internal", "get secrets --namespace default"]:
        expect(cluster.run("auth", "can-i", account, *action.split()).stdout.strip() == "no", "it may " + action)
    for kind, spec in [("Model", {"file": "/data/enr/node.key"}), ("Model", {"file": "m", "replicas": 0}),
                       ("Key", {"until": "30d"}), ("Partner", {"invitationSecretRef": {"name": "../x"}})]:
        result = cluster.run("apply", "-f", "-", stdin=resource(kind, "wrong", spec))
        expect("is invalid" in result.stderr, f"{spec} is not refused: {result.stderr}")


def resources_are_created_and_changed(cluster, node, operator):
    cluster.await_ready("model/tiny", "key/anna")
    first = cluster.token("anna")
    expect(ask(node, first, "tiny:1b") == 200, "the model does not answer")
    cluster.apply("Model", "tiny", name="tiny:1b", file="tiny.gguf", context=256)
    cluster.apply("Key", "anna", models=["other"])
    cluster.await_ready("model/tiny", "key/anna")
    expect(declared(node, "models")["tiny:1b"]["context"] == 256, "kubectl wait has ended too early")
    expect(ask(node, first, "tiny:1b") == 401, "the old token still works")
    expect(ask(node, cluster.token("anna"), "tiny:1b") in (403, 404), "the new limit does not apply")


def every_field_reaches_the_fleet(cluster, node, operator):
    cluster.apply("Key", "full", models=["a*", "b"], only=["chat", "memory", "spirits"], spaces=["s"], spirits=["t"],
                  partners=["p"], tiers=["work"], tokensPerDay=5, creditsPerDay=6, until="2999-01-01", cloud=True)
    cluster.apply("Model", "full", file="tiny.gguf", replicas=2, standby=1, context=64, embeddings=False,
                  maxLatencyMs=5)
    cluster.await_ready("key/full")
    caveats = next(key["caveats"] for key in node.status()["api_keys"]["keys"] if key["name"] == "full")
    expect(len(caveats) == 10 and {"models = a*,b", "tokens-per-day = 5", "cloud = yes"} <= set(caveats), str(caveats))
    expect(until(lambda: declared(node, "models")["full"]["standby"] == 1), operator.log)
    expect(cluster.run("wait", "--for", "condition=Ready", "--timeout=0", "model/full").returncode,
           "two replicas are ready on one machine")
    cluster.kubectl("delete", "model/full", "key/full")
    expect(until(lambda: "full" not in {**declared(node, "models"), **key_ids(node)}), operator.log)


def an_invalid_model_holds_up_no_key(cluster, node, operator):
    cluster.apply("Model", "broken", file="missing.gguf")
    expect("missing.gguf" in cluster.await_reason("model/broken", "ApplyFailed"), "the cause is not reported")
    cluster.apply("Key", "bert")
    cluster.await_ready("key/bert", "model/tiny")
    cluster.kubectl("delete", "model/broken")


def a_partner_is_accepted(cluster, node, operator):
    lender = machine(cluster.lab, "lender", engine(cluster.lab), founds=True)
    cluster.apply("Partner", "lab", invitationSecretRef={"name": "lab"})
    cluster.await_reason("partner/lab", "SecretUnavailable")
    invitation = json.loads(lender.enr("share", "home", "--models", "m", "--json").stdout)["invitation"]
    cluster.kubectl("create", "secret", "generic", "lab", "--from-file=invitation=/dev/stdin", stdin=invitation + "\n")
    cluster.apply("Key", "guest", partners=["lab"])
    cluster.await_ready("partner/lab", "key/guest")
    cluster.kubectl("delete", "secret/lab")
    expect(until(lambda: ask(node, cluster.token("guest"), "m") == 200), "the partner's model does not answer")
    expect(invitation not in operator.log() + cluster.kubectl("get", "enr", "-o", "yaml"), "the invitation has leaked")


def changes_are_noticed_after_a_crash(cluster, node, operator):
    before = key_ids(node)
    operator.kill()
    cluster.apply("Key", "late")
    cluster.apply("Model", "tiny", name="tiny:1b", file="tiny.gguf", context=512)
    cluster.kubectl("delete", "key/anna", "secret/enr-key-bert")
    operator.start()
    cluster.await_ready("key/late", "model/tiny", "partner/lab")
    after = key_ids(node)
    expect(set(after) == {"bert", "guest", "late", "manual"}, str(after))
    expect(after["guest"] == before["guest"] and after["bert"] != before["bert"], "the wrong keys are replaced")
    expect(declared(node, "models")["tiny:1b"]["context"] == 512, "the change is lost")
    expect(until(lambda: ask(node, cluster.token("bert"), "tiny:1b") == 200), "the Secret is not restored")


def nothing_changes_without_the_server(cluster, node, operator):
    before, failures = key_ids(node), operator.log().count("Cannot list the keys")
    cluster.server.kill()
    cluster.server.wait()
    expect(until(lambda: operator.log().count("Cannot list the keys") > failures), operator.log)
    cluster.start()
    cluster.apply("Key", "later")
    cluster.await_ready("key/later")
    expect(before.items() < key_ids(node).items(), "a key is lost or replaced")


def a_stopped_node_is_reported(cluster, node, operator):
    node.stop()
    cluster.await_reason("model/tiny", "NodeUnavailable")
    node.start()
    cluster.await_ready("model/tiny")


def only_its_own_entries_are_deleted(cluster, node, operator):
    cluster.kubectl("delete", "enr", "--all")
    expect(until(lambda: list(key_ids(node)) == ["manual"] and not declared(node, "models") and
                 not node.status()["federation"]["partners"]), operator.log)


@check
def the_operator_stops_cleanly(lab):
    install(lab.directory)
    write_model(lab.directory + "/tiny.gguf")
    server = lab.directory + "/llama-server"
    node = machine(lab, "admin", settings=f'require_key = true\n[inference]\nserver = "{server}"\nisolate = false')
    expect(node.enr("file", "add", lab.directory + "/tiny.gguf").returncode == 0, "enr file add has failed")
    node.write("fleet.toml", '[[keys]]\nname = "manual"\n')
    expect(node.enr("apply", node.directory + "/fleet.toml").returncode == 0, "enr apply has failed")
    cluster = Cluster(lab)
    manifests_are_accepted(cluster)
    cluster.apply("Model", "tiny", name="tiny:1b", file="tiny.gguf")
    cluster.apply("Key", "anna", models=["tiny*"])
    # Without resyncs, only a watch can tell the operator of a change.
    operator = Operator(lab, node, cluster.url, cluster.ca_file, cluster.kubectl("create", "token", "enr-operator"),
                        "--resync", "86400")
    for step in [resources_are_created_and_changed, every_field_reaches_the_fleet, an_invalid_model_holds_up_no_key,
                 a_partner_is_accepted, changes_are_noticed_after_a_crash, nothing_changes_without_the_server,
                 a_stopped_node_is_reported, only_its_own_entries_are_deleted]:
        step(cluster, node, operator)
        report(step.__name__.replace("_", " "))
    operator.stop()


main()
