"""What the scripts of this directory share. Importing it also makes lab.py and peer.py importable."""
import os
import pathlib
import subprocess
import sys

HERE = pathlib.Path(__file__).resolve().parent
SOURCES = HERE.parents[3]
FORMATS = HERE / "formats"
RULES = SOURCES / "tests/specs/ledger/rules.out"
sys.path.append(str(HERE.parent / "security"))


def program(name):
    """Returns the path of a test program of this directory."""
    return os.path.join(os.environ["builddir"], HERE.relative_to(SOURCES), name)


def list_types(*arguments):
    return subprocess.run([program("list_types"), *map(str, arguments)], check=True, text=True,
                          stdout=subprocess.PIPE).stdout
