"""Checks the dependencies between the directories of runtime/ and the modules of specs/."""
import graphlib
import re

from checks import C, check, code, files, read

# Each directory of runtime/, and the directories that it may include besides itself.
DAEMON = "util dol common os consensus crypto core config identity http net storage tlog"
C_LAYERS = {
    "util": "",
    "dol": "",
    "wasm": "dol",
    "python": "dol",
    "rust": "dol",
    "common": "util dol",
    "os": "util dol common",
    "consensus": "",
    "crypto": "",
    "client": "util os",
    "core": "dol common consensus",
    "sim": "dol common os storage consensus core",
    "http": "util dol common os client",
    "config": "util dol common os core identity",
    "identity": "util dol common os crypto core config tlog",
    "net": "util dol common os crypto core config identity",
    "tlog": "util dol common os crypto core identity",
    "storage": "util dol common os core",
    "blobs": "util dol common os net",
    "sandbox": "util dol common os core identity blobs",
    "worker": "dol common os sandbox",
    "keys": DAEMON + " node host",
    "files": DAEMON + " node host blobs",
    "gateway": DAEMON + " node sandbox keys",
    "federation": DAEMON + " node host gateway keys",
    "inference": DAEMON + " node gateway",
    "memory": DAEMON + " node gateway federation",
    "spirits": DAEMON + " node blobs sandbox gateway memory",
    "fleet": DAEMON + " node host blobs files inference keys",
    "node": DAEMON,
    "host": DAEMON + " node",
    "payments": DAEMON + " node",
    "recovery": DAEMON + " node",
    "paths": DAEMON + " node",
    "scheduler": DAEMON + " node host",
    "jobs": DAEMON + " node",
    "api": DAEMON + " client node payments",
    # The chaos runner starts its clusters and reports errors through the command line's helpers.
    "chaos": DAEMON + " node sim client cli",
    "cli": DAEMON + " node sim client gateway chaos recovery blobs files sandbox keys inference",
}

# Each directory of specs/, and the directories that it may import besides itself. A directory that
# is not listed is a subsystem, which may import what the scheduler may.
DOL_LAYERS = {
    "enr": "",
    "mesh": "enr",
    "ledger": "enr mesh",
    "economy": "enr mesh ledger",
    "recovery": "enr mesh ledger",
    "paths": "enr mesh",
    "scheduler": "enr mesh keys",
    "keys": "enr mesh",
    "federation": "enr mesh keys",
    "files": "enr mesh keys",
    "gateway": "enr mesh scheduler",
    "jobs": "enr mesh ledger economy scheduler",
    "fleet": "enr mesh scheduler keys federation gateway spirits",
    "memory": "trust",
    "spirits": "enr mesh economy gateway memory",
}
DOL_ON_TOP = {"node", "chaos", "demo"}
# The other modules of specs/enr/ are about credits and prices.
MESH_MAY_IMPORT = {"enr.types", "enr.nexus"}
INCLUDE = re.compile(r'^ *# *include *"(?:\.\./)*(\w+)/(\w+)', re.M)
# What macOS or musl lacks, or implements with other guarantees.
PLATFORM_CALL = re.compile(
    r"\b(?:prctl|unshare|setns|mount|syscall|pipe2|accept4|dup3|signalfd|eventfd|timerfd_\w+|epoll_\w+"
    r"|fsync|fdatasync|syncfs|fallocate|sync_file_range|copy_file_range|renameat2|memfd_create|statx"
    r"|prlimit|posix_fadvise|execvpe|closefrom|memrchr|strchrnul|qsort_r|mallopt|malloc_trim)(?=\()"
    r"|\b(?:SOCK_CLOEXEC|SOCK_NONBLOCK|SO_PEERCRED|TCP_USER_TIMEOUT|POLLRDHUP|CLOCK_BOOTTIME|O_TMPFILE"
    r"|O_PATH|TEMP_FAILURE_RETRY|st_[acm]tim|SECCOMP_\w+)\b")


@check("only os/ has the calls that are specific to Linux or glibc")
def platform_calls():
    # `enr chaos --real` injects its faults through Linux's namespaces.
    for path in files("runtime/enr", C):
        if path.split("/")[2] not in ("os", "chaos"):
            found = PLATFORM_CALL.findall(code(path)) + re.findall(r'"(/proc|/sys)/', read(path))
            yield from (f"{path} uses {name}" for name in sorted(set(found)))


@check("layering of runtime/")
def c_violations():
    compiler = {path.split("/")[1] for path in files("compiler", C)}
    for path in files("runtime", C):
        parts = path.split("/")
        layer = parts[2] if parts[1] == "enr" else parts[1]
        allowed = C_LAYERS.get(layer, C_LAYERS["scheduler"]).split() + [layer]
        for first, second in INCLUDE.findall(read(path)):
            if first in compiler or (second if first == "enr" else first) not in allowed:
                yield f"{path} includes {first}/{second}"


def dol_imports():
    paths = {path.removeprefix("specs/").removesuffix(".dol").replace("/", "."): path
             for path in files("specs", ".dol")}
    return {module: set(re.findall(r"^(?:pub )?use (\w+\.\w+)", read(path), re.M)) & set(paths)
            for module, path in paths.items()}


@check("layering of specs/")
def dol_violations():
    for module, used in sorted(dol_imports().items()):
        layer = module.split(".")[0]
        allowed = DOL_LAYERS.get(layer, DOL_LAYERS["scheduler"]).split() + [layer]
        for other in sorted(used):
            if layer == "mesh" and other.startswith("enr."):
                ok = other in MESH_MAY_IMPORT
            elif layer in DOL_ON_TOP:
                ok = layer == "chaos" or not other.startswith("chaos.")
            else:
                ok = other.split(".")[0] in allowed
            if not ok:
                yield f"{module} imports {other}"


@check("specs/ has no import cycles")
def cycles():
    try:
        graphlib.TopologicalSorter(dol_imports()).prepare()
    except graphlib.CycleError as error:
        yield " <- ".join(error.args[1])
