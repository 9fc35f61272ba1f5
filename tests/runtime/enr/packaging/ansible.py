# RUN
# CHECKS: 10
# WAITS: it runs Ansible and sshd
# SLOW
# NEEDS: enr:gateway namespaces ansible-playbook ssh dpkg-shlibdeps start-stop-daemon
"""The playbooks take three fresh hosts over ssh to a first answer, distribute a file, and federate
with a fourth host. A second run of each changes nothing, and no secret is logged or appears in a
command line."""
import json
import os
import pathlib
import re
import time

from lab import models, request, run, scenario, skip, until

HERE = pathlib.Path(__file__).resolve().parent
STUB = models.__file__
SOURCE, BUILD = os.environ["srcdir"], os.environ["builddir"]
PACKAGING = f"{SOURCE}/runtime/enr/packaging"
transcript = []


class Host:
    """A fresh Debian host, with a file system of its own."""

    def __init__(self):
        self.machine = lab.machine()
        self.sshd = self.machine.spawn("unshare", "--mount", "sh", HERE / "host.sh", lab.directory)
        lab.require("sshd starts", until(lambda: self.sshd.result().says("listening|mount:")))
        if refusal := self.sshd.result().find("(mount:.*)"):
            skip(refusal)

    def run(self, *command):
        return run("nsenter", "--target", self.sshd.pid, "--net", "--mount", *command)

    def enr(self, *arguments):
        return self.run("/usr/bin/enr", *arguments, "--config", "/var/lib/enr/enr.toml")

    def json(self, *arguments):
        return json.loads(self.enr(*arguments, "--json").stdout)

    def path(self, name):
        return pathlib.Path(f"/proc/{self.sshd.pid}/root{name}")

    def has_image(self):
        files = self.json("file", "list")["files"]
        [path] = (file["path"] for file in files if file["name"] == "image")
        return self.path(path).read_bytes() == lab.path("origin/image").read_bytes()

    def answer(self, key, model):
        body = {"model": model, "stream": True, "messages": [{"role": "user", "content": "Hello"}]}
        headers = {"Authorization": "Bearer " + key, "Content-Type": "application/json"}
        events = self.machine.call(request, 7948, "POST", "/v1/chat/completions", json.dumps(body),
                                   headers, 60)[1]
        chunks = map(json.loads, re.findall(rb"(?m)^data: (\{.*)", events))
        return "".join(choice["delta"].get("content") or ""
                       for chunk in chunks for choice in chunk["choices"][:1])


def play(playbook, inventory, *options):
    result = controller.run(
        "ansible-playbook", f"{PACKAGING}/ansible/{playbook}.yml", "-vvv",
        "-i", lab.path(f"{inventory}.yml"), *options, seconds=None, environment={
            "ANSIBLE_REMOTE_USER": "root", "ANSIBLE_PIPELINING": "1", "ANSIBLE_TIMEOUT": "60",
            "ANSIBLE_REMOTE_TMP": "/run/ansible", "ANSIBLE_SSH_CONTROL_PATH_DIR": "/run/ssh",
            "ANSIBLE_PRIVATE_KEY_FILE": f"{lab.directory}/user",
            "ANSIBLE_SSH_COMMON_ARGS":
                f"-F /dev/null -o UserKnownHostsFile={lab.directory}/known_hosts"})
    transcript.append(result.output)
    if not result.succeeds():
        for host in hosts:
            for line in host.run("tail", "-n", 25, "/run/enr.log").stdout.splitlines():
                print(f"# {host.machine.address}: {line}")
    return result


def changes(playbook):
    """Returns the hosts that a playbook changes, or None if it fails."""
    result = play(playbook, "hosts")
    changed = re.findall(r"(?m)^(\w+) *: ok=\d+ *changed=[1-9]", result.output)
    return changed if result.succeeds() else None


def process_ids():
    return [host.path("/run/enr.pid").read_text() for host in hosts[:3]]


def build_package():
    lab.path("build").mkdir()
    for name in "enr", ".libs":
        lab.path(f"build/{name}").symlink_to(f"{BUILD}/{name}")
    result = run("sh", f"{PACKAGING}/deb.sh", lab.path("build"), SOURCE, "0.1.0", seconds=None,
                 environment={"DPKG_DEB_COMPRESSOR_TYPE": "none"})
    lab.require("the package builds", result.succeeds())
    return result.stdout.strip()


def write_inventories(package, origin):
    lab.path("hosts.yml").write_text(f"""
all:
  vars:
    ansible_python_interpreter: /usr/bin/python3
    enr_package: {package}
    enr_timeout: 120
  children:
    enr:
      hosts:
        one: {{ansible_host: 10.0.0.1}}
        two: {{ansible_host: 10.0.0.2}}
        three:
          ansible_host: 10.0.0.3
          enr_settings: |
            [inference]
            server = "/usr/local/bin/llama-server"
      vars:
        enr_fleet:
          models: [{{name: tiny, file: "{origin}/tiny.gguf"}}]
          keys: [{{name: anna, models: [tiny]}}]
        enr_files: [{{name: image, source: "{origin}/image"}}]
        enr_partners: [{{name: lab, lender: four, known_as: home, share: [--models, "*"]}}]
    others:
      hosts:
        four: {{ansible_host: 10.0.0.4}}
""")
    lab.path("lender.yml").write_text(f"""
enr:
  hosts:
    four:
      ansible_host: 10.0.0.4
      ansible_python_interpreter: /usr/bin/python3
      enr_package: {package}
""")


with scenario(on_machines=True) as lab:
    if not os.access("/usr/sbin/sshd", os.X_OK):
        skip("no sshd")
    if not run("env", "/usr/bin/python3", "-c", "import apt").succeeds():
        skip("no python3-apt")
    if os.path.exists("/var/lib/enr"):
        skip("this machine has a node, so its overlays are not fresh")
    for name in "host", "user":
        run("ssh-keygen", "-qt", "ed25519", "-N", "", "-f", lab.path(name))
    lab.path("known_hosts").write_text("* " + lab.path("host.pub").read_text())
    hosts = one, two, three, four = [Host() for _ in range(4)]
    controller = lab.machine()
    write_inventories(build_package(), f"http://{controller.address}:8000")

    # The model comes from a web server, and only host 3 can run it.
    three.run("install", "-m", 755, STUB, "/usr/local/bin/llama-server")
    lab.path("origin").mkdir()
    run("python3", STUB, lab.path("origin/tiny.gguf"))
    lab.path("origin/image").write_bytes(os.urandom(3000000))
    server = controller.spawn("python3", "-m", "http.server", "-d", lab.path("origin"), 8000)

    started = time.monotonic()
    lab.verify("bootstrap takes three fresh hosts to a first answer",
               changes("bootstrap") == ["one", "three", "two"]
               and (key := lab.path("enr-keys/anna").read_text().strip())
               and len(two.answer(key, "tiny").split()) == 20)
    print(f"# {time.monotonic() - started:.0f} s from fresh hosts to the first answer")
    before = process_ids()
    lab.verify("a second run changes nothing",
               changes("bootstrap") == [] and process_ids() == before)
    lab.verify("invalid settings are refused before they stop a node",
               play("bootstrap", "hosts", "--limit", "two", "-e", "enr_settings=nonsense").fails(
                   "failed to validate") and two.enr("wait").succeeds() and process_ids() == before)
    lab.verify("a fresh admin does not create a second network", play(
        "bootstrap", "hosts", "--limit", "one,four", "-e", "enr_admin=four",
        "-i", lab.path("lender.yml")).fails('"msg": "Other hosts already belong to a network'))

    lab.verify("distribute puts a file on every host", play("distribute", "hosts").succeeds()
               and all(host.has_image() for host in hosts[:3]))
    lab.verify("a second run of distribute changes nothing, and each file was downloaded once",
               changes("distribute") == [] and server.result().output.count('"GET /') == 2)

    lab.require("the lender is set up", play("bootstrap", "lender").succeeds())
    lab.require("a run is interrupted", four.enr("share", "home", "--models", "old").succeeds())
    lab.verify("federate connects the network to a lender, after an interrupted run",
               changes("federate") == ["one"]
               and "models = *" in four.json("partner", "list")["partners"][0]["caveats"]
               and three.enr("wait", "--partner", "lab").succeeds())
    lab.verify("a second run of federate changes nothing", changes("federate") == [])
    broken = json.dumps({"enr_partners": [{"name": "x", "invitation": "enr-share-cut"}]})
    lab.verify("an error is shown although the command has a secret",
               play("federate", "hosts", "-e", broken).fails('"msg": "enr: .*invitation'))

    token_length = len(one.json("invite")["token"])
    text = "\n".join(transcript + [host.path("/run/commands").read_text() for host in hosts])
    leaks = re.findall(f"[0-9a-f]{{{token_length}}}|enr-share-|{re.escape(key)}", text)
    print("# secrets in the transcript:", leaks)
    lab.verify("no secret is logged or appears in a command line",
               re.search("(?m)^-u enr .* enr join ", text) and not leaks)
