# RUN
# CHECKS: 10
# SLOW
# NEEDS: llvm-objdump-19 llvm-nm-19
"""What the released programs need of their systems, as LLVM's tools read it."""
import json
import re
import sys

sys.path.insert(0, ".")
from lab import run, scenario
from release.common import RELEASE, SOURCE, require_release, unpack

GLIBC = re.compile(r"(lib(c|m|dl|pthread|rt|resolv|util)|ld-linux-[-\w]+)\.so\.\d")
WINDOWS = re.compile(r"(api-ms-win-crt-[-\w]+|kernel32|ntdll|advapi32|shell32|user32)\.dll", re.I)


def programs(platform, *names):
    return [path for name in names for path in unpack(name, platform, lab.directory).iterdir()]


def headers(path, *options):
    return run("llvm-objdump-19", "--private-headers", *options, path).stdout


def needs_only_old_glibc(path):
    text = headers(path)
    versions = [tuple(map(int, found.split("."))) for found in re.findall(r"GLIBC_([\d.]+)", text)]
    return all(map(GLIBC.fullmatch, re.findall(r"NEEDED +(\S+)", text))) and max(versions) <= (2, 28)


def is_hardened_for_large_pages(path):
    text = headers(path)
    return ("RELRO" in text and re.search(r"STACK .*\n.*flags rw-", text) and re.search(r"LOAD +off +0x0+ vaddr 0x0+ ", text)
            and all(int(power) >= 14 for power in re.findall(r"LOAD .* align 2\*\*(\d+)", text)))


require_release()
with scenario() as lab:
    listed = {line.split()[1] for line in (RELEASE / "SHA256SUMS").read_text().splitlines()}
    lab.verify("every file has its checksum", run("sha256sum", "--check", "SHA256SUMS", cwd=RELEASE).succeeds()
               and listed == {path.name for path in RELEASE.iterdir()} - {"SHA256SUMS", "SHA256SUMS.sig"})
    x86, arm, mac = (programs(platform, "dolc", "enr") for platform in ("linux-x86_64", "linux-aarch64", "macos-aarch64"))
    [windows] = programs("windows-x86_64", "dolc")
    lab.verify("Linux needs only glibc 2.28", len(x86 + arm) == 6 and all(map(needs_only_old_glibc, x86 + arm)))
    lab.verify("Arm has hardened programs for pages of 16 KiB", all(map(is_hardened_for_large_pages, arm)))
    commands = [headers(path, "--macho") for path in mac]
    lab.verify("macOS needs only libSystem", len(mac) == 2 and all(
        re.findall(r"cmd LC_\w*DYLIB\n.*\n +name (\S+)", text) == ["/usr/lib/libSystem.B.dylib"] for text in commands))
    lab.verify("they are signed, for macOS 13", all("LC_CODE_SIGNATURE" in text and "minos 13.0" in text for text in commands))
    # A function that macOS 13 lacks would be imported weakly, and be null there.
    lab.verify("they import no newer function", not [line for path in mac for line in run("llvm-nm-19", "-mu", path).stdout.splitlines()
                                                     if "weak" in line and not print(line)])
    lab.verify("Windows needs only its own libraries", all(map(WINDOWS.fullmatch, re.findall(r"DLL Name: (\S+)", headers(windows)))))
    libraries = list(lab.path("").glob("*/lib/libdol.a"))
    lab.verify("no program names the directory in which it was built",
               not [path for path in [*x86, *arm, *mac, windows, *libraries] for place in (str(SOURCE), "/.cargo/", "release-work", "/build/runtime/")
                    if place.encode() + b"/" * (place == str(SOURCE)) in path.read_bytes() and not print(path, place)])
    manual = x86[-1].parents[1] / "share/doc/enr"
    lab.verify("no link in the installed pages is dead",
               not [link for page in manual.rglob("*.md") for link in re.findall(r"\]\(([^)#:\s]+)", page.read_text())
                    if (SOURCE / page.parent.relative_to(manual) / link).exists()
                    and not (page.parent / link).exists() and not print(page, link)])
    notices = (manual / "THIRD-PARTY.txt").read_text()
    names = {one["name"] for one in json.loads((RELEASE / "components.cdx.json").read_text())["components"]}
    lab.verify("the components are listed", {"binaryen", "curl", "rustls", "wasmi", "aws-lc-sys", "semver"} <= names and "ring" not in names
               and "Daniel Stenberg" in notices)
