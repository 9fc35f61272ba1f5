"""Builds the files of a release; see docs/internals/releasing.md."""
import argparse
import fcntl
import platform as machine
import shutil
import subprocess
import sys
from pathlib import Path

import components
import extension
import packages
import programs
from toolchain import BUILD_PLATFORM, PLATFORMS, Toolchain
from work import HERE, Failure, Work, sha256

# Each program that the build runs from /usr/bin, and its Debian package.
TOOLS = {"bison": "bison", "cc": "gcc", "clang": "clang", "cmake": "cmake", "dpkg-deb": "dpkg", "make": "make",
         "ninja": "ninja-build", "npm": "npm", "objcopy": "binutils", "re2c": "re2c", "unzip": "unzip", "wasm-ld": "lld", "zstd": "zstd"}


def check_machine(key):
    if (machine.system(), machine.machine()) != ("Linux", "x86_64"):
        raise Failure("a release is built on Linux for x86-64")
    needed = TOOLS | ({"ssh-keygen": "openssh-client"} if key else {})
    missing = [package for tool, package in needed.items() if not shutil.which(tool, path="/usr/bin:/bin")]
    if missing:
        raise Failure("run: apt-get install " + " ".join(missing))
    if key and not key.is_file():
        raise Failure(f"the key {key} does not exist")


def pack(builds, url, output):
    for build in builds:
        for program in build.platform.programs:
            build.components[program] = components.of(build.tools, program)
            packages.archive(build, program, output)
        packages.wheel(build, output)
        extension.pack(build, output)
        if build.platform.debian:
            packages.debian_package(build, output)
    packages.npm_package(builds, output)
    for program in ("dolc", "enr"):
        packages.homebrew_formula(program, builds, url, output)
    used = set().union(*(found for build in builds for found in build.components.values()))
    used |= components.npm_packages(extension.dependencies(builds[0].tools.work))
    (output / "components.cdx.json").write_text(components.bill_of_materials(used, packages.VERSION))
    shutil.copyfile(builds[0].tools.work.download("libmicrohttpd"), output / "libmicrohttpd-source.tar.gz")
    script = (HERE / "install.sh").read_text().replace("@VERSION@", packages.VERSION).replace("@URL@", url or "")
    (output / "install.sh").write_text(script)


def seal(output, key):
    sums = output / "SHA256SUMS"
    sums.write_text("".join(f"{sha256(path)}  {path.name}\n" for path in sorted(output.iterdir())))
    if key and subprocess.run(["ssh-keygen", "-q", "-Y", "sign", "-n", "file", "-f", key, sums]).returncode:
        raise Failure(f"ssh-keygen cannot sign with {key}")


def release(options):
    check_machine(options.key)
    work = Work(options.work)
    work.directory.mkdir(parents=True, exist_ok=True)
    lock = open(work.directory / "lock", "w")
    try:
        fcntl.flock(lock, fcntl.LOCK_EX | fcntl.LOCK_NB)
    except BlockingIOError:
        raise Failure(f"another release is being built in {work.directory}") from None
    # The first platform's dolc generates the sources of enr for the others.
    chosen = [one for one in PLATFORMS.values() if one == BUILD_PLATFORM or one.name in (options.platform or PLATFORMS)]
    builds = []
    for platform in chosen:
        tools = Toolchain(work, platform)
        builds.append(packages.Build(tools, programs.build(tools)))
    # A failure must not leave a directory that looks like a release.
    partial = options.output.with_name(options.output.name + ".partial").resolve()
    shutil.rmtree(partial, ignore_errors=True)
    partial.mkdir()
    work.step("packages", lambda: pack(builds, options.url, partial))
    seal(partial, options.key)
    if options.output.exists() and not (options.output / "SHA256SUMS").exists():
        raise Failure(f"{options.output} is not a former release; move it, or find the new files in {partial}")
    shutil.rmtree(options.output, ignore_errors=True)
    partial.rename(options.output)
    print((options.output / "SHA256SUMS").read_text(), end="")


def main():
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument("--work", type=Path, required=True, help="for downloads and builds; it is reused")
    parser.add_argument("--output", type=Path, required=True, help="the directory to write; it is replaced")
    parser.add_argument("--platform", action="append", choices=PLATFORMS,
                        help=f"build only these, and {BUILD_PLATFORM.name}")
    parser.add_argument("--key", type=Path, help="a private SSH key that signs SHA256SUMS")
    parser.add_argument("--url", help="where the files will be published, for install.sh and Homebrew")
    try:
        release(parser.parse_args())
    except (Failure, OSError, subprocess.CalledProcessError) as failure:
        sys.exit(f"release: {failure}")


if __name__ == "__main__":
    main()
