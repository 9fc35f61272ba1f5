"""What the scripts of this directory share."""
import pathlib
import subprocess

from lab import BUILD

HERE = pathlib.Path(__file__).resolve().parent
SOURCES = HERE.parents[3]
FORMATS = HERE / "formats"
RULES = SOURCES / "tests/specs/ledger/rules.out"


def list_types(*arguments):
    return subprocess.run([BUILD / "upgrade/list_types", *map(str, arguments)], check=True,
                          text=True, stdout=subprocess.PIPE).stdout
