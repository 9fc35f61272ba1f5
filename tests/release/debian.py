# RUN
# CHECKS: 10
# SLOW
# WAITS: it runs the released programs on a real or emulated system
# DOWNLOADS
# NEEDS: debootstrap namespaces
"""Installs the release in bare systems of Debian 12 and 13, which have no compiler."""
import sys

sys.path.insert(0, ".")
from lab import run, scenario
from release.common import LONG_S, RELEASE, SOURCE, VERSION, debootstrap, require_release

ENTER = """mount --bind "$1" "$1" && cd "$1" && mkdir -p release source && mount --bind "$2" release &&
    mount --bind "$3" source && mount -t proc proc proc && mount --rbind /dev dev && mount --rbind /sys sys &&
    exec chroot . env -i HOME=/root PATH=/usr/local/bin:/usr/sbin:/usr/bin DEBIAN_FRONTEND=noninteractive sh -ec "$4" """
SMOKE = "python3 /source/tests/release/smoke.py /release"


def inside(root, script):
    """The smoke test gets a network of its own."""
    network = ["--net", "sh", "-c", 'ip link set lo up && exec "$@"', "-"] if SMOKE in script else []
    result = run("unshare", "--mount", *network, "sh", "-c", ENTER, "-", root, RELEASE, SOURCE, script, seconds=LONG_S)
    return result.succeeds()


require_release()
with scenario() as lab:
    for suite in ("bookworm", "trixie"):
        debootstrap(suite, root := lab.path(suite))
        lab.verify(f"{suite}: the archives install, run and uninstall", inside(root, """
            sh /release/install.sh; enr dev sim --kill nexus@30 | grep -q '^state'; dolc init /shop; dolc test /shop
            sh /release/install.sh --uninstall; test -z "$(find /usr/local -type f)" """))
        lab.verify(f"{suite}: the package installs without further packages",
                   inside(root, f"dpkg -i /release/enr_{VERSION}_amd64.deb; enr init --no-start; test -f /var/lib/enr/enr.toml"))
        lab.require("Python and npm install", inside(root, """apt-get install -qy --no-install-recommends \
            -o Dpkg::Options::=--force-unsafe-io python3-venv npm; test -z "$(command -v cc gcc clang)" """))
        lab.verify(f"{suite}: the tutorial passes with the package", inside(root, f"{SMOKE} tutorial"))
        lab.verify(f"{suite}: removing the package keeps the node's data",
                   inside(root, "dpkg --purge enr; test ! -e /usr/bin/enr; test -f /var/lib/enr/enr.toml"))
        lab.verify(f"{suite}: the archive, the wheel and the npm package pass", inside(root, f"{SMOKE} archive tutorial wheel npm"))
