"""Finds the tests and reads their headers. docs/internals/testing.md describes the format."""
import dataclasses
import enum
import pathlib
import re

ROOT = pathlib.Path(__file__).resolve().parents[2]  # tests/
SUFFIXES = (".c", ".dol", ".py", ".sh")
FLAGS = ("DOWNLOADS", "LONG", "SIMULATED", "SLOW")
MARKER = re.compile(r"(?://|#|/\*) ([A-Z][A-Z-]{2,})(?:: (.*?))?(?: \*/)?\s*")
# A line that was probably meant as a marker, wherever it is and however it is spelled.
ATTEMPT = re.compile(r"\ufeff?(?://|#) *((RUN|EXIT|(SLOW-)?CHECKS|NEEDS|OPTIONAL|BUILD|TIMEOUT)\b"
                     r"|(?i:run$|needs: |checks: \d+$))")
# The optional parts of the build that a test can need, with their Automake conditionals.
PARTS = {"enr:chat": "CHAT_TRUE", "enr:consensus": "CONSENSUS_TRUE", "enr:gateway": "GATEWAY_TRUE",
         "enr:linux": "PORTABLE_OS_FALSE", "enr:nats": "NATS_TRUE", "enr:node": "NODE_TRUE",
         "enr:qr": "QR_TRUE", "enr:spirits": "WORKER_TRUE"}
# The programs that .ci/test installs. A test that needs any other is left to .ci/run.
BASIC_TOOLS = {"ar", "bash", "cc", "clang", "dolc", "gcc", "make", "nm", "node", "objdump", "pkg-config",
               "python3", "readelf", "wasm-ld", "wasm-opt", "wat2wasm", "z3"}


def ci_packages():
    """Returns the names of the packages that CI installs. A release has no such list."""
    return {line for path in (ROOT.parent / ".ci").glob("packages*") for line in path.read_text().splitlines()}


class UsageError(Exception):
    """A mistake in the command line or in the header of a test."""


class Kind(enum.Enum):
    GOLDEN = enum.auto()  # commands whose output must equal NAME.out and NAME.err
    SCRIPT = enum.auto()  # a shell or Python script that prints a line for each check
    UNIT = enum.auto()  # a C program that does so


@dataclasses.dataclass
class Test:
    name: str  # the path of its file, relative to tests/
    kind: Kind
    flags: set = dataclasses.field(default_factory=set)
    commands: list = dataclasses.field(default_factory=list)
    exit_code: int = 0
    checks: int | None = None
    slow_checks: int = 0  # further checks, which only --slow runs
    needs: list = dataclasses.field(default_factory=list)
    optional: list | None = None  # further needs, which a CI machine may lack
    build: str | None = None
    minutes: float | None = None

    @property
    def path(self):
        return ROOT / self.name

    @property
    def timeout_s(self):
        return 60 * (self.minutes or (30 if "SLOW" in self.flags else 15))

    @property
    def is_basic(self):
        """Whether a plain `make check` runs this test."""
        return (self.flags.isdisjoint(("LONG", "SLOW", "WAITS")) and self.optional is None
                and all(need in BASIC_TOOLS or need in PARTS for need in self.needs))

    @property
    def gate_builds(self):
        """The builds in which .ci/run runs this test."""
        if self.build:
            return ("optimized", "sanitized") if self.build == "both" else (self.build,)
        if "SLOW" in self.flags or "LONG" in self.flags and self.flags.isdisjoint(("SIMULATED", "WAITS")):
            return ("optimized",)
        return ("sanitized",)

    def apply(self, marker, value):
        """Applies one line of the header. Raises ValueError if the line is not valid."""
        if marker in FLAGS and not value:
            self.flags.add(marker)
            self.needs += ["enr:linux"] if marker == "SIMULATED" else []
        elif marker == "WAITS" and value:  # the reason
            self.flags.add(marker)
        elif marker == "RUN":
            self.commands += [value] if value else []
        elif marker == "EXIT":
            self.exit_code = int(value)
        elif marker == "CHECKS":
            self.checks = int(value)
        elif marker == "SLOW-CHECKS":
            self.slow_checks = int(value)
        elif marker == "NEEDS" and value and set(re.findall(r"\S*:\S*", value)) <= set(PARTS):
            self.needs += value.split()
        elif marker == "OPTIONAL" and ci_packages().isdisjoint(value.split()):
            self.optional = (self.optional or []) + value.split()
        elif marker == "BUILD" and value in ("optimized", "sanitized", "both"):
            self.build = value
        elif marker == "TIMEOUT":
            self.minutes = float(value.removesuffix(" minutes"))
        else:
            raise ValueError


def header_lines(path, text):
    """Yields the lines that may be markers, with their numbers."""
    for number, line in enumerate(text.split("\n"), 1):
        if path.suffix == ".c":
            if line.startswith("/* ") and line.endswith(" */"):
                yield number, line
        elif not line.strip() or line.startswith(("//", "#")):
            yield number, line
        else:
            return


def read(path):
    """Returns the test in a file, or None if the file is not a test."""
    text = path.read_text(errors="surrogateescape")
    markers = [(number, found[1], found[2] or "") for number, line in header_lines(path, text)
               if (found := MARKER.fullmatch(line))]
    valid = {number for number, _, _ in markers}
    for number, line in enumerate(text.split("\n"), 1):
        if ATTEMPT.match(line) and number not in valid:
            raise UsageError(f"{path}:{number}: a marker must be in the comments at the start of "
                             "the file, and have the form `# NAME` or `# NAME: VALUE`")
    runs = [value for _, marker, value in markers if marker == "RUN"]
    if path.suffix == ".c" and (runs or "cmocka_run_group_tests" in text):
        kind = Kind.UNIT
    elif runs:
        kind = Kind.GOLDEN if any(runs) or path.suffix == ".dol" else Kind.SCRIPT
    elif any(ATTEMPT.match(f"# {marker}") for _, marker, _ in markers):
        raise UsageError(f"{path}: the header has markers, but no RUN")
    else:
        return None
    test = Test(str(path.relative_to(ROOT)), kind)
    for number, marker, value in markers:
        try:
            test.apply(marker, value)
        except ValueError:
            raise UsageError(f"{path}:{number}: {marker} is not a marker, or has a wrong value; "
                             "see docs/internals/testing.md") from None
    if kind is Kind.GOLDEN and not test.commands:
        raise UsageError(f"{path}: RUN needs a command")
    if kind is Kind.GOLDEN and test.checks is not None:
        raise UsageError(f"{path}: a script with CHECKS must have a RUN without a command")
    # cmocka announces a group only when it starts, so nothing else would miss a later one.
    if kind is Kind.UNIT and text.count("cmocka_run_group_tests") > 1 and test.checks is None:
        raise UsageError(f"{path}: a unit test with several groups needs CHECKS")
    if test.slow_checks and test.checks is None:
        raise UsageError(f"{path}: SLOW-CHECKS needs CHECKS")
    return test


def find(name):
    """Returns the tests in a file or directory. A unit test may be named without its suffix."""
    candidates = [ROOT / name, ROOT / f"{name}.c", ROOT.parent / name, ROOT.parent / f"{name}.c",
                  pathlib.Path(name)]
    path = next((one.resolve() for one in candidates
                 if one.exists() and one.resolve().is_relative_to(ROOT)), None)
    if not path:
        raise UsageError(f"there is no file or directory {name} in {ROOT}")
    files = sorted(path.rglob("*")) if path.is_dir() else [path]
    tests = [test for file in files
             if file.suffix in SUFFIXES and file.is_file() and (test := read(file))]
    if not tests:
        raise UsageError(f"{path} contains no test; a test has a RUN line in its header")
    if not path.is_dir():
        tests[0].flags.add("NAMED")
    return tests
