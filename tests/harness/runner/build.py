"""What a build directory and its machine offer to tests."""
import functools
import os
import pathlib
import re
import shutil
import subprocess

from catalog import PARTS, ROOT, UsageError

# No process outlives a PID namespace. The shell stays as its first process, to reap orphans.
UNSHARE = ["setpriv", "--pdeathsig", "KILL",
           "unshare", "--pid", "--mount", "--fork", "--kill-child", "--mount-proc"]
PRIVATE_PROCESSES = [*UNSHARE, "sh", "-c", '"$@"; exit', "sh"]
PRIVATE_NETWORK = [*UNSHARE, "--net", "sh", "-c", "ip link set lo up && mkdir -p /run/netns && "
                   'mount -t tmpfs none /run/netns && "$@"; exit', "sh"]


@functools.cache
def works(*prefix):
    return subprocess.run(["env", *prefix, "true"], capture_output=True).returncode == 0


class Build:
    def __init__(self, directory):
        self.directory = pathlib.Path(directory).resolve()
        try:
            status = (self.directory / "config.status").read_text().replace('"\\\n"', "")
        except FileNotFoundError:
            raise UsageError(f"{self.directory} is not a build directory; run the tests in the "
                             "directory in which you ran configure") from None
        self.variables = dict(re.findall(r'^S\["(\w+)"\]="(.*)"$', status, re.M))
        self.is_sanitized = bool(re.search("-fsanitize=(address|undefined)",
                                           self.variables["DOLC_CFLAGS"]))
        self.kind = "sanitized" if self.is_sanitized else "optimized"
        self.path = f"{self.directory}:{ROOT}/harness/bin:{os.environ['PATH']}"

    def isolation(self, test):
        """Returns the prefix that runs a command in the test's own namespaces."""
        if "WAITS" in test.flags and "DOWNLOADS" not in test.flags and works(*PRIVATE_NETWORK):
            return PRIVATE_NETWORK
        return PRIVATE_PROCESSES if works(*PRIVATE_PROCESSES) else []

    def simulator(self):
        """Returns the prefix that runs a command on the simulated kernel, in virtual time."""
        return ["env", f"PATH={self.directory}/tests/harness/lab:{self.path}", "simulate", self.directory / "enr-shim.so",
                os.environ.get("SEED", "1")]

    def lacks(self, need):
        """Returns why something that a test needs is not available, or None if it is."""
        if need in PARTS:
            is_built = self.variables[PARTS[need]] == ""
            return None if is_built else f"configure has turned off {need}"
        if need == "namespaces":
            return None if works(*PRIVATE_NETWORK) else "namespaces need root and iproute2"
        return None if shutil.which(need, path=self.path) else f"{need} is not installed"

    def program(self, unit_test):
        return self.directory / "tests" / unit_test.name.removesuffix(".c")

    def environment(self):
        """Returns the variables that all tests get."""
        # A test's own make must not join the make that runs the tests, and Python must not drop
        # assertions.
        unwanted = ("DOLC_STDLIB", "DOLC_TEST_BASIC", "DOLC_TEST_SANITIZED", "MAKEFLAGS", "MAKELEVEL", "MFLAGS",
                    "BLESS", "LONG", "GATE", "RESUME", "TESTS", "PYTHONOPTIMIZE")
        result = {name: value for name, value in os.environ.items() if name not in unwanted}
        result.update(srcdir=str(ROOT.parent), builddir=str(self.directory), PATH=self.path,
                      LC_ALL="C.UTF-8", NO_COLOR="1", PYTHONDONTWRITEBYTECODE="1",
                      DOLC_LIBDOL=f"-I{ROOT.parent}/runtime {self.directory}/.libs/libdol.a -lm")
        if self.is_sanitized:
            result["DOLC_TEST_SANITIZED"] = "yes"
            # With the default of 256 MB, page faults take a fifth of the time of a short process.
            result["ASAN_OPTIONS"] = "quarantine_size_mb=32:" + result.get("ASAN_OPTIONS", "")
        if self.variables.get("PORTABLE_OS_TRUE") == "":
            result["DOLC_TEST_PORTABLE"] = "yes"
        # Programs that link the build's libraries need the same instrumentation.
        if self.is_sanitized or "--coverage" in self.variables["DOLC_CFLAGS"]:
            compiler = re.sub(r"^\S*ccache ", "", self.variables["CC"])
            result["CC"] = f"{compiler} {self.variables['DOLC_LDFLAGS']}"
        return result
