"""Installs a release on this machine, and follows the README and the tutorial with it.

usage: python3 smoke.py RELEASE [archive] [wheel] [npm] [tutorial] [service]

`tutorial` uses the enr of `archive`, or else the one in PATH. `service` installs a real service with
sudo, and removes it. The script needs only Python, and runs on every platform of a release.
"""
import functools
import os
import pathlib
import re
import shutil
import subprocess
import sys
import tempfile
import time
import zipfile

SOURCE = pathlib.Path(__file__).resolve().parents[2]
sys.path.insert(0, str(SOURCE / "tests/harness/lab"))
sys.dont_write_bytecode = True
TIMEOUT_S = 120


def run(*command, status=0, says=""):
    program = shutil.which(str(command[0])) or command[0]
    done = subprocess.run([program, *map(str, command[1:])], capture_output=True, encoding="utf-8",
                          stdin=subprocess.DEVNULL, timeout=TIMEOUT_S)
    output = done.stdout + done.stderr
    if done.returncode != status or not re.search(says, output, re.M):
        sys.exit(f"{' '.join(map(str, command))}: expected status {status} and /{says}/, not {done.returncode}:\n{output}")
    return output


def readme_example(*dolc):
    readme = (SOURCE / "README.md").read_text(encoding="utf-8")
    pathlib.Path("order.dol").write_text(re.search(r"```dol\n(.*?)```", readme, re.S)[1])
    pathlib.Path("order.yaml").write_text("price: 1\npaid: 2\n")
    pathlib.Path("library.dol").write_text("use numbers.gcd\nconst SIX: UInt64 = gcd(12, 18)\n")
    run(*dolc, "test", "order.dol", status=1, says=r"counterexample: pay\(Order \{ price: 1, paid: 1 \}, 1\)")
    run(*dolc, "check", "order.dol", "--data", "order.yaml", "--as", "order.Order", status=1, says="never_overpaid")
    run(*dolc, "eval", "library.dol", "-e", "SIX", says="^6$")
    shutil.rmtree("out", ignore_errors=True)
    run(*dolc, "order.dol", "--target", "wasm", "-o", "out")
    assert pathlib.Path("out/order.wasm").read_bytes().startswith(b"\0asm")
    if shutil.which("node"):
        run("node", "-e", "new WebAssembly.Module(require('fs').readFileSync('out/order.wasm'))")


def archive(release):
    if os.name == "nt":
        zipfile.ZipFile(path := next(release.glob("dolc-*-windows-*.zip"))).extractall()
        directory = pathlib.Path(path.stem, "bin").resolve()
    else:
        run("sh", release / "install.sh", "--prefix", "prefix", says="^Installed enr")
        directory = pathlib.Path("prefix/bin").resolve()
    os.environ["PATH"] = f"{directory}{os.pathsep}{os.environ['PATH']}"
    readme_example("dolc")


def wheel(release):
    run(sys.executable, "-m", "venv", "venv")
    scripts = pathlib.Path("venv", "Scripts" if os.name == "nt" else "bin").resolve()
    run(scripts / "pip", "install", "--no-index", "--find-links", release, "dolc")
    readme_example(scripts / "dolc")


def npm(release):
    pathlib.Path("package.json").write_text("{}")
    run("npm", "install", "--offline", next(release.glob("dolc-*.tgz")))
    readme_example("npm", "exec", "--offline", "--", "dolc")


def start_node(number, nodes, engine=None):
    """The machines of the tutorial are directories and ports here. Returns a function that runs enr."""
    name, port = ("laptop", "nas", "pi")[number], 17946 + 10 * number
    enr = functools.partial(run_enr, f"{name}/enr.toml")
    options = ["--name", name, "--data-dir", name, "--address", f"127.0.0.1:{port}", "--http", f"127.0.0.1:{port + 1}"]
    if number:
        code = re.search(r"enr join (\d{6})$", run_enr("laptop/enr.toml", "invite"), re.M)[1]
    run("enr", *(["join", "127.0.0.1:17946", code] if number else ["init"]), *options, "--no-start")
    enr("config", "gateway.address", f"127.0.0.1:{port + 2}")
    enr("config", "gateway.discover_ports", str([engine.port] if engine else []))
    nodes.append(subprocess.Popen(["enr", "node", "--config", f"{name}/enr.toml"], stderr=open(f"{name}.log", "w")))
    enr("wait", "--members", number + 1)
    return enr


def run_enr(config, *words, **expected):
    return run("enr", *words, "--config", config, **expected)


def tutorial(_):
    import models
    nodes, served = [], []

    def answer(call):
        """The first machine that answers is lost after five words. The other continues the text."""
        served.append(call.server)
        if call.body.get("stream") and call.server is served[0]:
            call.stream(call.events()[:5], end=False)
            return nodes[1 + engines.index(call.server)].kill()
        return models.fine(call)

    def listing(call):
        call.whole(200, {"data": [{"id": "smollm2:135m", "owned_by": "llamacpp"}], "total_slots": 4,
                         "default_generation_settings": {"n_ctx": 2048}})
    engines = [models.Stub(listing=listing) for _ in range(2)]
    try:
        laptop, _, _ = (start_node(number, nodes, engine) for number, engine in enumerate([None, *engines]))
        deadline = time.monotonic() + TIMEOUT_S
        while not re.search("^smollm2:135m .*(nas.*pi|pi.*nas)", laptop("status"), re.M):
            assert time.monotonic() < deadline, laptop("status")
            time.sleep(0.2)
        laptop("run", "smollm2:135m", "Why is the sky blue?", says=models.TEXT.strip())
        laptop("memory", "add", "default", "The key is under the mat")
        laptop("memory", "search", "default", "key", says="under the mat")
        for engine in engines:
            engine.answer = answer
        laptop("run", "smollm2:135m", "Tell a long story", says="w0 w1 w2 w3 .*w19")
        assert len(set(served)) == 2, "the answer has not moved to the other machine"
        laptop("key", "add", "anna", says="Added the key anna")
    finally:
        for node in nodes:
            node.terminate()
            node.wait()


def service(_):
    enr, config = shutil.which("enr"), pathlib.Path("service/enr.toml").resolve()
    run(enr, "init", "--data-dir", config.parent, "--no-start")
    run("sudo", enr, "node", "install", "--config", config, says="starts with this machine")
    run_enr(config, "doctor")
    run("sudo", enr, "node", "uninstall", "--config", config)


def main():
    steps = {step.__name__: step for step in (archive, wheel, npm, tutorial, service)}
    if len(sys.argv) < 3 or not set(sys.argv[2:]) <= set(steps):
        sys.exit(__doc__)
    release = pathlib.Path(sys.argv[1]).resolve()
    # A short path, because macOS limits that of a socket to 104 bytes.
    with tempfile.TemporaryDirectory(dir=None if os.name == "nt" else "/tmp") as directory:
        os.chdir(directory)
        try:
            for name in sys.argv[2:]:
                steps[name](release)
                print(f"{name}: passed", flush=True)
        finally:
            os.chdir(SOURCE)


if __name__ == "__main__":
    main()
