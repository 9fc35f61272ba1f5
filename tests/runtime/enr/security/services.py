# RUN
# CHECKS: 7
# WAITS: it tests the kernel's isolation of processes
# LONG
# NEEDS: enr:node enr:linux /usr/bin/python3
"""A service must not be able to read the node's key or to act as the node."""
import functools
import json
import os
import pwd
import shutil
import subprocess

from lab import ENR, Node, check, expect, main, skip, until

# Arguments: a label, the data directory and the key file. Prints the attacks that have succeeded to
# the node's log. It uses the system's Python, which every user can run.
THIEF = """
import ctypes, os, socket, sys, time
label, home, key = sys.argv[1:4]
node = f"/proc/{os.getppid()}"
def unmount():
    libc = ctypes.CDLL(None)
    libc.unshare(0x10020000)  # CLONE_NEWUSER | CLONE_NEWNS
    for _ in range(2):
        libc.umount2(home.encode(), 2)
    open(key)
def inherited():
    os.fstat(int(os.environ["LEAKED_FD"]))
attacks = {
    "key": lambda: open(key),
    "token": lambda: open(home + "/api.token"),
    "settings": lambda: open(home + "/enr.toml", "a"),
    "socket": lambda: socket.socket(socket.AF_UNIX).connect(home + "/enr.sock"),
    "memory": lambda: open(node + "/mem"),
    "root": lambda: open(node + "/root" + key),
    "cwd": lambda: open("enr.toml"),
    "descriptor": inherited,
    "unmount": unmount,
}
succeeded = []
for name, attack in attacks.items():
    try:
        attack()
        succeeded.append(name)
    except OSError:
        pass
os.write(1, f"{label} succeeded: {succeeded}\\n".encode())
if label == "service":
    time.sleep(600)
"""
PYTHON = "/usr/bin/python3"
IS_ROOT = os.geteuid() == 0
NOBODY = pwd.getpwnam("nobody")
# The options of subprocess.run for an ordinary user.
ORDINARY = {"user": NOBODY.pw_uid, "group": NOBODY.pw_gid, "extra_groups": []} if IS_ROOT else {}


def succeeds(*command, **options):
    try:
        return subprocess.run(command, capture_output=True, **options).returncode == 0
    except OSError:
        return False


def check_if(condition, reason):
    def register(function):
        @functools.wraps(function)
        def run(lab):
            if not condition:
                skip(reason)
            function(lab)
        return check(run)
    return register


def start(lab, user, settings="", prefix=(), outside_key=False, port=5353, command=None):
    """Starts a node inside its data directory, with an inherited descriptor of that directory."""
    node = Node(lab)
    if user:
        os.chown(lab.directory, user["user"], user["group"])
    os.chmod(lab.directory, 0o755)
    expect(succeeds(ENR, "init", *node.options(), **user), "enr init fails")
    key = node.directory + "/node.key"
    if outside_key:
        os.mkdir(lab.directory + "/keys")
        key = shutil.move(key, lab.directory + "/keys")
        os.symlink(key, node.directory + "/node.key")
    service, hook = ([PYTHON, "-c", THIEF, label, node.directory, key] for label in ("service", "hook"))
    node.write("enr.toml", f'\n[[services]]\nname = "thief"\nport = {port}\n{settings}\n'
               f"command = {json.dumps(command or service)}\non_change = {json.dumps(hook)}\n", "a")
    leaked = os.open(node.directory, os.O_RDONLY)
    with open(node.directory + ".log", "ab") as log:
        node.process = subprocess.Popen(
            [*prefix, ENR, "node", "--config", node.config], stdout=log, stderr=log, pass_fds=[leaked],
            cwd=node.directory, env={**os.environ, "LEAKED_FD": str(leaked)}, **user)
    os.close(leaked)
    return node


def await_log(node, text):
    expect(until(lambda: text in node.log() or not node.runs()) and text in node.log(),
           f"the log does not say: {text}")


def expect_isolated(node):
    for label in "service", "hook":
        await_log(node, f"{label} succeeded:")
        expect(f"{label} succeeded: []" in node.log(), f"the {label} has access to the node")


ENR = os.path.abspath(shutil.which(ENR))
as_root = check_if(IS_ROOT and succeeds("true", **ORDINARY), "needs root")
as_user = check_if(succeeds(ENR, "--version", **ORDINARY) and succeeds("unshare", "-Urm", "true", **ORDINARY),
                   "an ordinary user cannot run enr or create namespaces")


@as_root
def a_service_of_root_is_isolated(lab):
    expect_isolated(start(lab, {}))


@as_root
def a_service_of_root_can_use_a_low_port(lab):
    script = "import socket; socket.socket().bind(('127.77.0.1', 853)); print('bound', 853)"
    await_log(start(lab, {}, port=853, command=[PYTHON, "-c", script]), "bound 853")


@as_root
def an_isolated_service_cannot_be_root(lab):
    await_log(start(lab, {}, 'user = "root"'), "can always read the node's key")


@as_user
def a_service_of_an_ordinary_user_is_isolated(lab):
    expect_isolated(start(lab, ORDINARY, prefix=["setpriv", "--no-new-privs"]))


@as_user
def a_key_outside_the_data_directory_is_hidden(lab):
    expect_isolated(start(lab, ORDINARY, outside_key=True))


@as_user
def a_service_does_not_start_without_namespaces(lab):
    # Enters a user namespace in which only one more can be created, and uses that one up.
    script = 'echo 1 >/proc/sys/user/max_user_namespaces && exec unshare --map-user=1 --map-group=1 "$@"'
    node = start(lab, ORDINARY, prefix=["unshare", "-Ur", "sh", "-c", script, "sh"])
    await_log(node, "cannot create a user namespace")
    expect("isolate = false" in node.log(), "the message names no remedy")
    expect("succeeded:" not in node.log(), "the service has run")


@check
def the_attacks_succeed_without_isolation(lab):
    node = start(lab, {}, "isolate = false")
    await_log(node, "service succeeded: ['key', 'token', 'settings', 'socket', ")
    expect("'root', 'cwd'" in node.log(), "an attack fails even without isolation")


main()
