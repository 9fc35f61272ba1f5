# RUN
# CHECKS: 22
# NEEDS: ssh-keygen node
"""install.sh, with small releases whose programs are shell scripts."""
import hashlib
import io
import os
import pathlib
import platform
import shutil
import signal
import subprocess
import tarfile

from lab import run, scenario

SOURCE = pathlib.Path(os.environ["srcdir"], "build-aux/release")
SCRIPT = (SOURCE / "install.sh").read_text()


def release(version, extra="share/dolc/a.dol", status=0):
    (directory := lab.path(version)).mkdir()
    for program in ("dolc", "enr"):
        name = f"{program}-{version}-linux-{platform.machine()}"
        files = {f"bin/{program}": f"#!/bin/sh\necho {program} {version}\nexit {status if program == 'enr' else 0}\n"}
        with tarfile.open(directory / f"{name}.tar.gz", "w:gz") as archive:
            for path, text in (files | ({extra: ""} if program == "dolc" else {})).items():
                entry = tarfile.TarInfo(f"{name}/{path}")
                entry.size, entry.mode = len(text), 0o755
                archive.addfile(entry, io.BytesIO(text.encode()))
    (directory / "SHA256SUMS").write_text("".join(f"{hashlib.sha256(path.read_bytes()).hexdigest()}  {path.name}\n"
                                                  for path in sorted(directory.iterdir())))
    (directory / "install.sh").write_text(SCRIPT.replace("@VERSION@", version).replace("@URL@", ""))
    return directory


def install(directory, *options):
    return run("sh", directory / "install.sh", "--prefix", prefix, *options,
               environment={"HOME": lab.directory, "XDG_CONFIG_HOME": lab.path("config"),
                            "PATH": f"{lab.path('stubs')}:{os.environ['PATH']}"})


def write_program(path, commands):
    path.parent.mkdir(parents=True, exist_ok=True)
    path.write_text(f"#!/bin/sh\n{commands}\n")
    path.chmod(0o755)


def install_with_signal(directory, name, at):
    """Sends the script a signal when it runs mv with a last argument that ends in `at`."""
    write_program(lab.path("stubs/mv"), f'{shutil.which("mv")} "$@"; case $* in *{at}) kill -{name} $PPID ;; esac')
    install(directory)
    lab.path("stubs/mv").unlink()


def npm_wrapper_forwards_signals():
    node_platform = run("node", "-p", "process.platform + '-' + process.arch").stdout.strip()
    write_program(lab.path(f"npm/programs/{node_platform}/dolc"), "trap 'exit 7' TERM; echo; read -r line")
    with subprocess.Popen(["node", shutil.copy(SOURCE / "dolc.js", lab.path("npm"))], stdin=subprocess.PIPE,
                          stdout=subprocess.PIPE) as wrapper:
        wrapper.stdout.readline()
        wrapper.send_signal(signal.SIGTERM)
        return wrapper.wait() == 7


def state():
    return {str(path.relative_to(prefix)): path.read_text() for path in prefix.rglob("*") if path.is_file()}


with scenario() as lab:
    prefix = lab.path("a prefix")
    (prefix / "bin").mkdir(parents=True)
    (prefix / "bin/other").write_text("not ours")
    first = release("1.0")
    lab.verify("it installs both programs", install(first).succeeds("Installed dolc 1.0", "Installed enr 1.0", "enr init", "into your PATH"))
    before = state()

    damaged = release("1.1")
    with open(next(damaged.glob("enr-*")), "ab") as file:
        file.write(b"\0")
    lab.verify("a wrong checksum changes nothing", install(damaged).fails("does not have its checksum") and state() == before)
    lab.verify("nor does a program that cannot run", install(release("1.2", status=1)).fails("does not run here") and state() == before)
    (damaged / "SHA256SUMS").write_text("")
    lab.verify("nor a missing checksum", install(damaged).fails("has no dolc-1.1") and state() == before)
    lab.verify("plain HTTP is refused", install(first, "--from", "http://127.0.0.1:1").fails("not encrypted"))

    second = release("2.0", extra="share/dolc/new/b.dol")
    for key in ("ours", "theirs"):
        run("ssh-keygen", "-q", "-t", "ed25519", "-N", "", "-f", lab.path(key))
    lab.verify("--key requires a signature", install(second, "--key", lab.path("ours.pub")).fails("SHA256SUMS.sig") and state() == before)
    run("ssh-keygen", "-Y", "sign", "-n", "file", "-f", lab.path("ours"), second / "SHA256SUMS")
    lab.verify("by that key", install(second, "--key", lab.path("theirs.pub")).fails("has not signed") and state() == before)
    lab.verify("an upgrade removes the files that are gone", install(second, f"--key={lab.path('ours.pub')}").succeeds("enr 2.0")
               and "share/dolc/new/b.dol" in state() and "share/dolc/a.dol" not in state())

    before = state()
    lab.verify("a program may be named twice", install(second, "dolc", "dolc").succeeds() and state() == before)
    (prefix / "share/dolc/c.dol").mkdir()
    lab.verify("a file that cannot be written changes nothing",
               install(release("3.0", extra="share/dolc/c.dol")).fails("cannot write") and state() == before)
    lab.path("victim").touch()
    (listing := prefix / "share/doc/dolc/installed-files").write_text("../victim\n")
    lab.verify("a forged list deletes nothing outside the prefix",
               install(second, "--uninstall").fails("not ours") and lab.path("victim").exists())
    listing.write_text(before["share/doc/dolc/installed-files"] + "\n")
    lab.verify("a blank line in the list is ignored", install(second).succeeds() and state() == before)

    (lock := prefix / ".installing").mkdir()
    (lock / "pid").write_text(str(os.getpid()))
    lab.verify("two runs exclude each other", install(first).fails("another install.sh") and lock.exists())
    shutil.rmtree(lock)
    install_with_signal(first, "KILL", at="bin/enr.installing")
    lab.verify("the next run cleans up after a killed one",
               lock.exists() and install(second).succeeds() and state() == before)
    install_with_signal(first, "TERM", at="bin/dolc")
    lab.verify("an interruption does not mix two versions", all("1.0" in state()[f"bin/{one}"] for one in ("dolc", "enr")))

    lab.path("link").symlink_to(prefix)
    write_program(lab.path("stubs/systemctl"), 'echo "systemctl $*"')
    (unit := lab.path("config/systemd/user/enr.service")).parent.mkdir(parents=True)
    unit.write_text(f'ExecStart="{prefix}/bin/enr" node --config "/enr.toml"\n')
    lab.verify("the service is found through a link", install(second, "--prefix", lab.path("link")).succeeds("try-restart"))
    unit.unlink()
    write_program(lab.path("foreign/bin/dolc"), "")
    lab.verify("a program from elsewhere is not replaced", install(second, "--prefix", lab.path("foreign")).fails("has not installed"))
    lab.verify("a tilde is expanded", install(second, "--prefix=~/home").succeeds() and lab.path("home/bin/enr").exists())

    half = run("sh", "-s", "--", "--uninstall", "--prefix", prefix, input=SCRIPT[:SCRIPT.rindex('main "$@"')])
    lab.verify("a script that breaks off does nothing", not half.output and "bin/enr" in state())
    lab.verify("it removes only its own files", install(second, "--uninstall").succeeds() and state() == {"bin/other": "not ours"})
    lab.verify("removing nothing is an error", install(second, "--uninstall").fails("has installed nothing"))
    lab.verify("the npm package passes a signal on to dolc", npm_wrapper_forwards_signals())
