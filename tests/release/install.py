# RUN
# CHECKS: 15
# NEEDS: ssh-keygen
"""install.sh, with small releases whose programs are shell scripts."""
import hashlib
import io
import os
import pathlib
import platform
import tarfile

from lab import run, scenario

SCRIPT = pathlib.Path(os.environ["srcdir"], "build-aux/release/install.sh").read_text()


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
    return run("sh", directory / "install.sh", "--prefix", prefix, *options, environment={"HOME": lab.directory})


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
    listing.write_text(before["share/doc/dolc/installed-files"])
    lab.verify("a tilde is expanded", install(second, "--prefix=~/home").succeeds() and lab.path("home/bin/enr").exists())

    half = run("sh", "-s", "--", "--uninstall", "--prefix", prefix, input=SCRIPT[:SCRIPT.rindex('main "$@"')])
    lab.verify("a script that breaks off does nothing", not half.output and "bin/enr" in state())
    lab.verify("it removes only its own files", install(second, "--uninstall").succeeds() and state() == {"bin/other": "not ours"})
    lab.verify("removing nothing is an error", install(second, "--uninstall").fails("has installed nothing"))
