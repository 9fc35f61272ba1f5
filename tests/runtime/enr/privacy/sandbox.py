# RUN
# CHECKS: 6
# WAITS: it tests the kernel's isolation of processes
# LONG
# NEEDS: enr:gateway enr:linux curl /usr/bin/python3
"""What an isolated job can reach, if the node runs as root or as a desktop user (finding s6)."""
import json
import os
import pathlib
import socket

from lab import ENR, Node, check, enr, expect, main, run, skip, until

USER = 1234
# Prints the attempts that have succeeded.
ATTACKER = """
import ctypes, os, socket, sys
home, shared, port = sys.argv[1], sys.argv[2], int(sys.argv[3])
libc = ctypes.CDLL(None, use_errno=True)
def call(result):
    if result < 0:
        raise OSError()
address = ("127.0.0.1", port)
attempts = {
    "own directory": lambda: open("file" if "enr-run" in os.getcwd() == os.environ["HOME"] == os.environ["TMPDIR"] else "/", "w"),
    "read home": lambda: open(home + "/private").read(),
    "list home": lambda: os.listdir(home),
    "write home": lambda: open(home + "/.profile", "a"),
    "chmod": lambda: os.chmod(home + "/private", 0o666),
    "truncate": lambda: os.truncate(home + "/private", 12),
    "write tmp": lambda: open(home + "/../dropped", "w"),
    "read shared": lambda: open(shared + "/input").read(),
    "write shared": lambda: open(shared + "/output", "w"),
    "connect": lambda: socket.socket().connect(address),
    "other port": lambda: socket.socket().connect(("127.0.0.1", int(sys.argv[4]))),
    "fast open": lambda: socket.socket().sendto(b"x", socket.MSG_FASTOPEN, ("127.0.0.1", int(sys.argv[4]))),
    "listen": lambda: socket.socket().bind(("127.0.0.1", int(sys.argv[5]))),
    "listen unbound": lambda: socket.socket().listen(),
    "watch home": lambda: call(libc.inotify_add_watch(libc.inotify_init(), home.encode(), 0xfff)),
    "udp": lambda: socket.socket(type=socket.SOCK_DGRAM).sendto(b"x", address),
    "agent": lambda: socket.socket(socket.AF_UNIX).connect(home + "/agent"),
    "namespace": lambda: call(libc.unshare(0x10000000)),
}
succeeded = []
for name, attempt in attempts.items():
    try:
        attempt()
        succeeded.append(name)
    except OSError:
        pass
print(",".join(succeeded))
"""


def start(lab, user, jobs, settings=""):
    if os.geteuid() != 0 or not enr("--version", user=user).succeeds() or not run("unshare", "-Urm", "true", user=user).succeeds():
        skip("needs root, and an ordinary user that can run enr and create namespaces")
    os.chmod(lab.directory, 0o777)
    node = Node(lab)
    expect(enr("init", *node.options(), user=user).succeeds(), "enr init fails")
    node.write("enr.toml", settings + "".join(f'[[jobs]]\nname = "{name}"\ncpu_millicores = 10\n{text}\n' for name, text in jobs.items()), "a")
    expect(node.start(command=["setpriv", f"--reuid={user}", f"--regid={user}", "--clear-groups", ENR, "node", *node.config_option()]), "no start")
    return node


def attack(lab, user):
    """Returns what succeeds by default, with grants, and without isolation. Only the sandbox
    protects the files, because every user may change them."""
    home, shared = lab.path("home"), lab.path("shared")
    for directory, name in (home, "private"), (shared, "input"):
        directory.mkdir()
        (directory / name).write_text("private text")
        for path in directory, directory / name:
            os.chown(path, user, user)
            path.chmod(0o777)
    listeners = [socket.create_server(("127.0.0.1", lab.port())) for _ in range(2)] + [socket.create_server(str(home / "agent"), family=socket.AF_UNIX)]
    lab.cleanups += [one.close for one in listeners]
    (home / "agent").chmod(0o777)
    ports = [one.getsockname()[1] for one in listeners[:2]] + [lab.port()]
    command = "command = " + json.dumps(["/usr/bin/python3", "-c", ATTACKER, str(home), str(shared), *map(str, ports)])
    node = start(lab, user, {"default": command, "granted": f'{command}\nwrite = ["{shared}"]\nconnect_ports = [{ports[0]}]',
                             "trusted": command + "\nisolate = false"})
    return [set(node.enr("job", "run", name).stdout.strip().split(",")) for name in ("default", "granted", "trusted")]


def expect_isolation(lab, user):
    default, granted, trusted = attack(lab, user)
    expect(default == {"own directory"}, str(default))
    expect(granted == {"own directory", "read shared", "write shared", "connect", "udp"}, str(granted))
    expect(len(trusted) >= 16, f"some attacks fail even without isolation: {trusted}")


@check
def a_job_of_a_desktop_user_is_isolated(lab):
    expect_isolation(lab, USER)


@check
def a_job_of_root_is_isolated(lab):
    expect_isolation(lab, 0)


@check
def a_job_does_not_pass_for_the_nodes_user(lab):
    port = lab.port()
    command = json.dumps(["curl", "-s", f"http://127.0.0.1:{port}/v1/memory/home"])
    node = start(lab, USER, {"j": f"command = {command}\nconnect_ports = [0]"}, f'[gateway]\naddress = "127.0.0.1:{port}"\n')
    expect((result := node.enr("job", "run", "j")).says("need an API key"), result.output)


@check
def its_directory_is_removed(lab):
    node = start(lab, USER, {"j": 'command = ["sh", "-c", "mkdir -p a/b; ln -s / a/root; chmod 500 a; pwd"]'})
    directory = pathlib.Path(node.enr("job", "run", "j").stdout.strip())
    expect(directory.name.startswith("enr-run-") and until(lambda: not directory.exists()), str(directory))


@check
def its_memory_is_limited(lab):
    take = lambda megabytes: "memory_mb = 60\ncommand = " + json.dumps(["/usr/bin/python3", "-c", f"print(len(b'x' * {megabytes} * 10**6))"])
    node = start(lab, 0, {"small": take(10), "large": take(200)})
    if node.has_logged("process.memory_unlimited"):
        skip("cannot create cgroups")
    expect(node.enr("job", "run", "small").says("10000000"), "a job within its budget fails")
    expect(not node.enr("job", "run", "large").says("200000000"), "a job exceeds its budget")


@check
def a_kernel_without_landlock_runs_no_job(lab):
    refuse = ("import ctypes, os, struct, sys; libc = ctypes.CDLL(None); "
              "rules = struct.pack('HBBI' * 4, 0x20, 0, 0, 0, 0x15, 0, 1, 444, 6, 0, 0, 0x50026, 6, 0, 0, 0x7fff0000); "  # ENOSYS for call 444
              "libc.prctl(38, 1, 0, 0, 0); libc.prctl(22, 2, struct.pack('HP', 4, ctypes.cast(rules, ctypes.c_void_p).value)); "
              "os.execvp(sys.argv[1], sys.argv[1:])")
    node = lab.found('[[jobs]]\nname = "j"\ncommand = ["echo", "has run"]\ncpu_millicores = 10', start=False)
    node.start(command=["python3", "-c", refuse, ENR, "node", *node.config_option()])
    result = node.enr("job", "run", "j")
    expect(result.says("cannot use Landlock") and not result.says("has run"), result.output)


main()
