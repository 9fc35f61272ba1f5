# RUN
# CHECKS: 9
# SLOW
# WAITS: it runs the released programs on a real or emulated system
# DOWNLOADS
# TIMEOUT: 60 minutes
# NEEDS: debootstrap qemu-system-x86_64 mke2fs namespaces
"""The installed service under the real systemd of Debian 13, in qemu. boot.sh has the checks."""
import re
import shutil
import sys

sys.path.insert(0, ".")
from lab import expect, run, scenario
from release.common import LONG_S, RELEASE, SOURCE, VERSION, debootstrap, require_release

UNIT = """[Unit]
After=multi-user.target
[Service]
Type=oneshot
ExecStart=/bin/sh /boot.sh
StandardOutput=tty
TTYPath=/dev/ttyS0
"""
# The cloud kernel boots from NVMe without an initrd.
KERNEL = """apt-get download $(apt-cache depends linux-image-cloud-amd64 | sed -n 's/.*Depends: //p' | grep linux-image)
dpkg-deb -x linux-image-*.deb /kernel && cp $(find /kernel -name 'vmlinuz*' -type f) /vmlinuz && rm -r /kernel linux-image-*.deb"""


def succeed(*command):
    result = run(*command, seconds=LONG_S)
    return expect(result.succeeds(), result.output[-2000:]) and result


def make_disk(root):
    debootstrap("trixie", root, "systemd", "systemd-sysv")
    succeed("chroot", root, "env", "-u", "TMPDIR", "sh", "-ec", "apt-get update\n" + KERNEL)
    shutil.copytree(RELEASE, root / "release", ignore=shutil.ignore_patterns("*.whl", "*.vsix", "*.tgz", "*aarch64*", "*arm64*"))
    succeed("dpkg-deb", "--raw-extract", RELEASE / f"enr_{VERSION}_amd64.deb", package := lab.path("package"))
    control = package / "DEBIAN/control"
    control.write_text(control.read_text().replace(f"Version: {VERSION}", f"Version: {VERSION}+1"))
    succeed("dpkg-deb", "-Znone", "--build", package, root / "next.deb")
    shutil.copy(SOURCE / "tests/release/boot.sh", root)
    (root / "etc/systemd/system/checks.service").write_text(UNIT)
    (wanted := root / "etc/systemd/system/graphical.target.wants").mkdir()
    (wanted / "checks.service").symlink_to("../checks.service")
    succeed("mke2fs", "-q", "-t", "ext4", "-d", root, lab.path("disk"), "2G")


require_release()
with scenario() as lab:
    make_disk(root := lab.path("root"))
    for _ in range(3):
        console = succeed("qemu-system-x86_64", "-accel", "tcg", "-cpu", "max", "-m", 1500, "-nographic", "-no-reboot", "-nic", "none",
                          "-drive", f"file={lab.path('disk')},format=raw,if=none,id=disk,cache=unsafe",
                          "-device", "nvme,drive=disk,serial=disk", "-kernel", root / "vmlinuz", "-append",
                          "root=/dev/nvme0n1 rw console=ttyS0 quiet panic=-1 no_timer_check "
                          "systemd.mask=serial-getty@ttyS0.service").stdout
        print(*re.findall(r"RESULT ((?:not )?ok .*)", console), sep="\n")
        expect("RESULT ok" in console and "RESULT not ok" not in console, console[-4000:])
