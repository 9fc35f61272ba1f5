"""What the tests of a release share. They examine the files that `make release` has written."""
import os
import pathlib
import re
import sys
import tarfile
import zipfile

from lab import expect, run

SOURCE = pathlib.Path(os.environ["srcdir"])
RELEASE = pathlib.Path(os.environ.get("RELEASE") or pathlib.Path(os.environ["builddir"], "release"))
MIRROR = os.environ.get("MIRROR", "").split()
LONG_S = 1500
VERSION = re.search(r"AC_INIT\(\[dolc\], \[(.*?)\]", (SOURCE / "configure.ac").read_text())[1]


def require_release():
    if not (RELEASE / "SHA256SUMS").exists():
        print("there is no release; run 'make release' first")
        sys.exit(77)


def unpack(program, platform, into):
    """Returns the directory of the archive's programs."""
    name = f"{program}-{VERSION}-{platform}"
    if platform.startswith("windows"):
        zipfile.ZipFile(RELEASE / f"{name}.zip").extractall(into)
    else:
        with tarfile.open(RELEASE / f"{name}.tar.gz") as archive:
            archive.extractall(into)
    return pathlib.Path(into, name, "bin")


def debootstrap(suite, root, *packages):
    result = run("debootstrap", "--variant=minbase", *([f"--include={','.join(packages)}"] if packages else []),
                 suite, root, *MIRROR, seconds=LONG_S)
    expect(result.succeeds(), result.output[-2000:])
