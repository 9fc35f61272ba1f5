"""The table of executors."""

from .executors import IN_PROCESS, Code, InProcess, Native, Wasm, Wasm2c
from .variants import VARIANTS

NO_CONTRACTION = "-ffp-contract=off"

EXECUTORS = [
    *(InProcess(name) for name in IN_PROCESS),
    *VARIANTS,
    Wasm("wasm-O0", "-O0"),
    Wasm("wasm-O2", "-O2"),
    Wasm2c("wasm2c-O0", "-O0"),
    Wasm2c("wasm2c-O2", "-O2"),
    Code("native-O0", "-O0", "-DDOL_SMALL_NODES", "-DDOL_VERIFY"),
    Code("native-O2", "-O2"),
    # Lists of more than two elements are trees, and results that were cached or checked only in
    # part are compared with the full computation. Loops reuse memory in every round.
    Native("tcc", "tcc", "-DDOL_SMALL_NODES", "-DDOL_VERIFY", "-DDOL_REUSE_AFTER=0", units="each"),
    # libdol allocates every block separately, so that valgrind and the address sanitizer notice
    # every misuse.
    Native("memcheck", "tcc", "-g", "-DDOL_CHUNK=0", "-DDOL_SMALL_NODES", "-DDOL_REUSE_AFTER=0",
           units="each", under=("valgrind", "-q", "--error-exitcode=99"), by_name=True),
    Native("asan", "gcc", "-std=c11", "-g", "-fsanitize=address,undefined",
           "-fno-sanitize-recover=all", "-DDOL_CHUNK=0", "-DDOL_REUSE_AFTER=0", by_name=True),
    Native("gcc-O0", "gcc", "-std=c11", "-O0"),
    Native("gcc-O2", "gcc", "-std=c11", "-O2", NO_CONTRACTION),
    Native("clang-O0", "clang", "-std=c11", "-O0"),
    Native("clang-O2", "clang", "-std=c11", "-O2", NO_CONTRACTION),
]


def chosen(names, build):
    """Returns the executors with these names that can run, and the reasons why others cannot.
    Without names, it selects all but the slowest."""
    rows = [(e, e.missing(build)) for e in EXECUTORS
            if e.name in names or not names and not getattr(e, "by_name", False)]
    return [e for e, why in rows if not why], [(e.name, why) for e, why in rows if why]
