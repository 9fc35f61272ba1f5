# RUN
# CHECKS: 14
# SLOW
# NEEDS: wine wineserver
"""The Windows dolc under Wine: the compiler's golden tests, and what is special about Windows."""
import concurrent.futures
import difflib
import os
import re
import shlex
import subprocess
import sys

sys.path[:0] = [".", "harness/runner"]
import catalog
from lab import run, scenario, until
from release.common import LONG_S, SOURCE, require_release, unpack

TESTS = SOURCE / "tests/compiler"
GOLDENS = {"check": ["data", "messages", "newcomers", "sema", "syntax"], "run": ["run"], "test": ["testing"],
           "prove": ["prove"], "fmt": ["fmt"], "lsp": ["lsp"]}
SIMPLE = re.compile(r"dolc (check|test|prove)( [-\w]+| '')* %s")


def install_programs():
    """The scripts of some tests would also try other targets, if they had them."""
    exe = unpack("dolc", "windows-x86_64", lab.directory) / "dolc.exe"
    linux = unpack("dolc", "linux-x86_64", lab.directory) / "dolc"
    scripts = {"linux/dolc": f'PATH=/nowhere exec {linux} "$@"', "bin/dolc": f'[ "$1" != lsp ] || exec python3 {SOURCE}/tests/release/wine_lsp.py {exe} "$@"\nexec wine {exe} "$@"',
               "bin/have": "exit 1", "bin/skipping": "exit 0"}
    for name, text in scripts.items():
        lab.path(name).parent.mkdir(exist_ok=True)
        lab.path(name).write_text(f"#!/bin/sh\n{text}\n")
        lab.path(name).chmod(0o755)
    os.environ.update(PATH=f"{lab.path('bin')}:{os.environ['PATH']}", WINEPREFIX=str(lab.path("wine")), WINEDEBUG="-all",
                      builddir=lab.directory, DOLC_TEST_SKIPS=os.devnull)
    lab.path("wine").mkdir()
    subprocess.run(["sh", "-c", "wineserver --persistent && wine wineboot"], stdout=subprocess.DEVNULL, stderr=subprocess.DEVNULL)
    lab.cleanups.append(lambda: run("wineserver", "--kill"))


def goldens(*directories):
    tests = (catalog.read(path) for name in directories for path in sorted((TESTS / name).rglob("*")) if path.suffix in (".dol", ".sh"))
    return [test for test in tests if test and test.kind is catalog.Kind.GOLDEN and "SLOW" not in test.flags
            and set(test.needs) <= {"python3"}]


def outcome(test, path=None, shown=None, programs="bin"):
    """Returns the output and the status. dolc is to print `shown` for `path`."""
    own, scratch = test.name.removeprefix("compiler/"), lab.path(programs + test.name.replace("/", "-"))
    values = {"%s": path or own, "%b": own.rpartition(".")[0], "%t": str(scratch)}
    script = re.sub("%[sbt]", lambda found: shlex.quote(values[found[0]]), "\n".join(test.commands))
    done = subprocess.run(["sh", "-uc", script], cwd=TESTS, capture_output=True, stdin=subprocess.DEVNULL, timeout=LONG_S,
                          env={**os.environ, "PATH": f"{lab.path(programs)}:{os.environ['PATH']}"})
    text = (done.stdout + done.stderr).decode(errors="replace").replace(str(scratch), "%t").replace(shown or own, own)
    return f"{text}status {done.returncode}\n"


def differs(test, *paths):
    """Returns a description of the failure, or None. Some verdicts of the prover need z3 and a C compiler,
    which Wine cannot run. There, the right output is that of Linux without those."""
    goldens = (test.path.with_suffix(suffix) for suffix in (".out", ".err"))
    expected = "".join(path.read_bytes().decode(errors="replace") for path in goldens if path.exists()) + f"status {test.exit_code}\n"
    seen = outcome(test, *paths)
    if seen != expected and ("dolc prove" in " ".join(test.commands) or test.name.endswith("pages.sh")):
        expected = outcome(test, programs="linux")
    return "".join(difflib.unified_diff(expected.splitlines(True), seen.splitlines(True), test.name, n=0))[:1500]


def differs_on_drive_c(test):
    """With a lower-case drive letter, backslashes, a space, a letter outside ASCII, and CRLF."""
    copy = lab.path("wine/drive_c/my prüfung") / test.name
    copy.parent.mkdir(parents=True, exist_ok=True)
    copy.write_bytes(test.path.read_bytes().replace(b"\r\n", b"\n").replace(b"\n", b"\r\n"))
    return differs(test, f"c:/my prüfung/{test.name}".replace("/", "\\"), f"C:/my prüfung/{test.name}")


def all_pass(tests, judge):
    with concurrent.futures.ThreadPoolExecutor(os.cpu_count()) as pool:
        failures = list(filter(None, pool.map(judge, tests)))
    print(f"{len(tests) - len(failures)} of {len(tests)} golden tests pass", *failures, sep="\n", file=sys.stderr)
    return tests and not failures


def dolc(*arguments):
    return run("dolc", *arguments, cwd=project)


require_release()
with scenario() as lab:
    install_programs()
    for command, directories in GOLDENS.items():
        print("ok" if all_pass(goldens(*directories), differs) else "not ok", "the golden tests of", command, flush=True)
    simple = [test for test in goldens("messages", "testing", "prove") if len(test.commands) == 1 and SIMPLE.fullmatch(test.commands[0])]
    print("ok" if all_pass(simple, differs_on_drive_c) else "not ok", "they pass with a drive letter, backslashes and CRLF")

    (project := lab.path("wine/drive_c/shop/src/deep")).mkdir(parents=True)
    (project / "../../dol.toml").write_text('[project]\r\nname = "shop"\r\nsources = ["src\\\\deep"]\r\n')
    (source := project / "order.dol").write_bytes(b"gene Order {\r\n  has price: UInt64 where price > 0\r\n}\r\n")
    lab.verify("the project above is found", dolc("check").succeeds())
    lab.verify("fmt replaces a file, and keeps CRLF", dolc("fmt", r"C:\shop").succeeds()
               and source.read_bytes() == b"gene Order {\r\n    has price: UInt64 where price > 0\r\n}\r\n")
    for name, price in (("a1", 1), ("a2", 0), ("b", 0)):
        (project / f"{name}.json").write_text(f'{{"price": {price}}}\r\n')
    result = dolc("check", "*.dol", "--data", r"C:\shop\*\deep\a[0-9].json", "--as", "order.Order")
    lab.verify("patterns are expanded", result.exits(1, "C:/shop/src/deep/a2.json") and not result.says("b.json"))
    lab.verify("SARIF has a file URI", dolc("check", r"C:\shop", "--format", "sarif", "--data", r"c:\shop\src\deep\b.json",
                                           "--as", "order.Order").says('"file:///C:/shop/src/deep/b.json"'))
    run(lab.path("linux/dolc"), "order.dol", "--target", "wasm", "-o", lab.path("linux"), cwd=project)
    lab.verify("it writes the same WebAssembly as on Linux", dolc("order.dol", "--target", "wasm", "-o", r"C:\new\out").succeeds()
               and lab.path("wine/drive_c/new/out/order.wasm").read_bytes() == lab.path("linux/order.wasm").read_bytes())
    lab.verify("a directory is no data file", dolc("check", "--data", r"C:\new", "--data-format", "json", "--as", "order.Order").fails("directory"))
    watcher = lab.spawn("dolc", "test", "--watch", cwd=project)
    until(lambda: watcher.result().says("waiting for changes"))
    source.write_text('test "new" { assert(false) }\n')
    lab.verify("--watch sees a change", until(lambda: watcher.result().says("1 failed")))
