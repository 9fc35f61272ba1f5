"""Checks the dependencies between the directories of runtime/ and the modules of specs/."""
import graphlib
import re

from checks import C, check, code, files, read

# The top-level directories of runtime/enr/, from the bottom up. None includes a later one.
TIERS = "base client core platform host node cluster gateway files memory workloads cli dev main.c"
TIERS = TIERS.split()

# Each component of runtime/, and the components that it may include besides itself.
PLATFORM = "util dol common os consensus crypto core config identity http net storage tlog"
DRIVER = PLATFORM + " host"
C_LAYERS = {
    "util": "",
    "dol": "",
    "wasm": "dol",
    "python": "dol",
    "rust": "dol",
    "common": "util dol",
    "os": "util dol common",
    "consensus": "",
    "crypto": "common os",
    "mdns": "",
    "client": "util os",
    "core": "dol common consensus",
    "sim": "dol common os storage consensus core",
    "http": "util dol common os client crypto",
    "tlog": "util dol common os crypto core",
    "identity": "util dol common os crypto core config tlog",
    "config": "util dol common os crypto core identity",
    "net": "util dol common os crypto mdns core config identity",
    "storage": "util dol common os core",
    "blobs": "util dol common os",
    "sandbox": "util dol common os crypto core identity blobs",
    "worker": "dol common os sandbox",
    "host": PLATFORM,
    "node": DRIVER + " client mdns",
    "files": DRIVER + " blobs",
    "gateway": DRIVER + " sandbox keys",
    "federation": DRIVER + " gateway keys",
    "inference": DRIVER + " gateway files",
    "memory": DRIVER + " gateway federation",
    "spirits": DRIVER + " blobs sandbox gateway memory",
    "fleet": DRIVER + " blobs files gateway inference",
    "cli": DRIVER + " node client gateway recovery blobs files sandbox keys inference",
    "kernel": "common os sim",
    "shim": "kernel",
    "chaos": DRIVER + " node sim kernel client cli",
    "main.c": "cli",
}
# A component that is not listed is a driver, which may include what DRIVER lists. So are these.
DRIVERS = "files gateway federation inference memory spirits fleet".split()
# All that a driver may include of another.
INTERFACES = {"keys/keys.h", "gateway/extension.h", "federation/federation.h", "files/files.h",
              "memory/memory.h", "inference/inference.h"}
# What host/ has a mechanism for.
HOST_MECHANISM = re.compile(
    r"\b(?:node_Node|uv_timer_init|uv_idle_init|uv_queue_work|os_spawn|os_reap|waitpid)\b")

# Each directory of specs/, and the directories that it may import besides itself. A directory that
# is not listed is a subsystem, which may import what the scheduler may.
DOL_LAYERS = {
    "enr": "",
    "mesh": "enr",
    "ledger": "enr mesh",
    "economy": "enr mesh ledger",
    "recovery": "enr mesh ledger",
    "paths": "enr mesh",
    "scheduler": "enr mesh logs keys",
    "keys": "enr mesh logs",
    "federation": "enr mesh logs keys",
    "files": "enr mesh logs keys",
    "gateway": "enr mesh scheduler",
    "jobs": "enr mesh ledger economy scheduler",
    "fleet": "enr mesh logs scheduler keys federation gateway spirits",
    "inference": "fleet",
    "memory": "logs trust",
    "trust": "enr mesh logs",
    "spirits": "enr mesh logs economy gateway memory",
}
DOL_ON_TOP = {"node", "chaos", "demo"}
# The other modules of specs/enr/ are about credits and prices.
MESH_MAY_IMPORT = {"enr.types", "enr.nexus"}
INCLUDE = re.compile(r'^ *# *include *"(?:\.\./)*(\w+/.*)"', re.M)
# What macOS or musl lacks, or implements with other guarantees.
PLATFORM_CALL = re.compile(
    r"\b(?:prctl|unshare|setns|mount|syscall|pipe2|accept4|dup3|signalfd|eventfd|timerfd_\w+|epoll_\w+"
    r"|fsync|fdatasync|syncfs|fallocate|sync_file_range|copy_file_range|renameat2|memfd_create|statx"
    r"|prlimit|posix_fadvise|execvpe|closefrom|memrchr|strchrnul|qsort_r|mallopt|malloc_trim)(?=\()"
    r"|\b(?:SOCK_CLOEXEC|SOCK_NONBLOCK|SO_PEERCRED|TCP_USER_TIMEOUT|POLLRDHUP|CLOCK_BOOTTIME|O_TMPFILE"
    r"|O_PATH|TEMP_FAILURE_RETRY|st_[acm]tim|SECCOMP_\w+)\b")


def component(path):
    """Returns the innermost directory of a path below runtime/. node/api/ is a part of the node,
    and the directories of the systems are parts of os/."""
    parts = path.removeprefix("runtime/").replace("node/api/", "node/")
    parts = re.sub(r"os/(linux|darwin|portable)/", "os/", parts).split("/")
    return parts[0] if parts[0] != "enr" else parts[-2] if len(parts) > 2 else parts[1]


def tier(path):
    """Returns the position in TIERS. A new directory counts as a driver that nothing includes."""
    top = path.removeprefix("runtime/").split("/")[1]
    return TIERS.index(top if top in TIERS else "workloads")


@check("only os/ has the calls that are specific to Linux or glibc")
def platform_calls():
    # `enr dev chaos --real` uses Linux's namespaces, and the simulated kernel imitates Linux.
    for path in files("runtime/enr", C):
        if component(path) not in ("os", "chaos", "kernel", "shim"):
            found = PLATFORM_CALL.findall(code(path)) + re.findall(r'"(/proc|/sys)/', read(path))
            yield from (f"{path} uses {name}" for name in sorted(set(found)))


@check("layering of runtime/")
def c_violations():
    compiler = {path.split("/")[1] for path in files("compiler", C)}
    for path in files("runtime", C):
        allowed = C_LAYERS.get(component(path), DRIVER).split() + [component(path)]
        for header in INCLUDE.findall(read(path)):
            is_above = path.startswith("runtime/enr/") and header.startswith("enr/") and \
                tier(header) > tier(path)
            if header.split("/")[0] in compiler or component(header) not in allowed or is_above:
                yield f"{path} includes {header}"


def cycle_in(graph):
    try:
        graphlib.TopologicalSorter(graph).prepare()
    except graphlib.CycleError as error:
        yield " <- ".join(error.args[1])


def is_driver(directory):
    return directory in DRIVERS or directory not in C_LAYERS


@check("a driver uses the host, and only the interfaces of other drivers")
def driver_violations():
    for path in files("runtime/enr", C):
        own = component(path)
        if not is_driver(own):
            continue
        yield from (f"{path} uses {name}" for name in sorted(set(HOST_MECHANISM.findall(code(path)))))
        for header in INCLUDE.findall(read(path)):
            other, name = component(header), header.split("/")[-1]
            if other != own and is_driver(other) and f"{other}/{name}" not in INTERFACES:
                yield f"{path} includes {other}/{name}"


@check("no directories of runtime/enr call each other in a cycle")
def call_cycles():
    # The includes do not show this, because a header can declare another directory's functions.
    sources = [path for path in files("runtime/enr", ".c") if not path.endswith("/disabled.c")]
    definition = re.compile(r"^(?!static|#)(?:\w[^\n;{}()=]*[ *])?([a-z]\w*_\w+)\([^;{}]*\)\s*\{", re.M)
    homes = {name: component(path) for path in sources for name in definition.findall(code(path))}
    callees = {}
    for path in sources:
        own = component(path)
        names = set(re.findall(r"(?<![.>\w])\w+", code(path)))
        names -= set(re.findall(r"^static [^\n(]*?(\w+)\(", code(path), re.M))
        callees.setdefault(own, set()).update({homes[name] for name in names & homes.keys()} - {own})
    yield from cycle_in(callees)


@check("no callback of dol_call only forwards to a generated function, which has its own F_try")
def forwarding_callbacks():
    # A transaction of the core is not a plain call, because it also delivers effects and deadlines.
    callback = re.compile(r"^static void (\w+)\(dol_Context \*ctx, void \*\w+\)\s*\{(.*?)^\}", re.M | re.S)
    for path in files("runtime/enr", ".c"):
        for name, body in callback.findall(code(path)) if not path.endswith("core/core.c") else ():
            calls = re.findall(r"(\w+)\(ctx\b", body)
            is_generated = len(calls) == 1 and calls[0].split("_")[0] in DOL_LAYERS
            if is_generated and body.count(";") <= 2:
                yield f"{path}: {name} only calls {calls[0]}"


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
    yield from cycle_in(dol_imports())
