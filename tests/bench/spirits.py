"""See spirits.sh. wasmtime runs in this process, with fuel, and with its host functions in Python."""
import json
import os
import pathlib
import re
import shutil
import statistics
import struct
import time

from gateway.household import await_providers, engine, machine
from lab import Lab, request
from sizes import pick
from spirits.projects import EXAMPLES, deploy, example, project, run
from spirits.worker import DONE, Worker, call, compile_dol, entry, imports, wasm

try:
    import wasmtime
except ImportError:
    wasmtime = None


def median_ms(action, count=21):
    def once():
        start = time.perf_counter()
        action()
        return 1000 * (time.perf_counter() - start)
    return statistics.median(once() for _ in range(pick(count, 1)))


class Wasmtime:
    def __init__(self, module):
        config = wasmtime.Config()
        config.consume_fuel = True
        self.engine = wasmtime.Engine(config)
        self.module, self.linker = wasmtime.Module(self.engine, module), wasmtime.Linker(self.engine)
        for one in self.module.imports:
            self.linker.define_func(one.module, one.name, one.type, (lambda *_: 0) if one.type.results else (lambda *_: None))

    def run(self, name, argument):
        store = wasmtime.Store(self.engine)
        store.set_fuel(10**12)
        exports = self.linker.instantiate(store, self.module).exports(store)
        if isinstance(argument, int):
            return exports[name](store, argument)
        at = exports["dol_alloc"](store, 16 + len(argument))
        exports["memory"].write(store, struct.pack("<II", at + 16, len(argument)) + argument.encode(), at + 8)
        return exports[name](store, at, at + 8)


def row(label, ours, theirs, unit="ms"):
    other = theirs() if wasmtime else None
    print(f"  {label:44}{ours:9.2f} {unit}" + (f"   wasmtime {other:8.2f}   ratio {ours / other:.2f}" if other else ""))


def cold_start(lab):
    module = compile_dol("runtime/enr/spirits/buyer.dol", lab.directory, "-Oz")

    def start():
        with Worker(module, "handle") as worker:
            assert worker.run("Hi", 10**9).kind == DONE
            return pathlib.Path(f"/proc/{worker.process.pid}/status").read_text()
    print(f"  buyer.dol has {len(module)} bytes, and its worker", re.search(r"VmHWM:\s*(.*)", start())[1])
    row("cold run, with a new worker", median_ms(start), lambda: median_ms(lambda: Wasmtime(module).run("buyer.handle", "Hi")))


def host_calls(lab, node):
    module = wasm(imports("time_ms"), entry(f"""(loop $l {call("time_ms", [])}
        (br_if $l (i64.ne (local.tee 0 (i64.sub (local.get 0) (i64.const 1))) (i64.const 0)))) (i64.const 0)"""))
    deploy(node, project(lab, "calls", module, 'capabilities = ["time"]'))
    other = wasmtime and Wasmtime(module)
    row("host call, answered by the node", median_ms(lambda: run(node, "calls", "10000"), 5) / 10,
        lambda: median_ms(lambda: other.run("run", 10_000), 5) / 10, "µs")


def filters(lab, node):
    directory = example(lab, "spirits/redact")
    manifest = pathlib.Path(directory, "spirit.toml")
    manifest.write_text(manifest.read_text().replace('"cloud"', '"all"'))
    other = wasmtime and Wasmtime(compile_dol(EXAMPLES / "spirits/redact/redact.dol", lab.directory, "-Oz"))
    bodies = [json.dumps({"model": "m", "messages": [{"role": "user", "content": "Some text. " * (size // 11)}]}) for size in (1000, 1_000_000)]

    def send(body):
        assert request(node.gateway, "POST", "/v1/chat/completions", body)[0] == 200

    def latency(body):
        return median_ms(lambda: send(body), 11 + 300_000 // len(body))
    plain = list(map(latency, bodies))
    deploy(node, directory)
    for body, before in zip(bodies, plain):
        row(f"redact adds to a request of {len(body) // 1000} kB", latency(body) - before, lambda: median_ms(lambda: other.run("redact.handle", body)))


def main():
    lab = Lab()
    os.environ["XDG_CONFIG_HOME"] = lab.directory
    if not wasmtime:
        print("  no comparison: pip install wasmtime")
    try:
        node = machine(lab, "bench", engine(lab))
        await_providers(node, 1)
        cold_start(lab)
        host_calls(lab, node)
        filters(lab, node)
    finally:
        lab.close()
        shutil.rmtree(lab.directory)


main()
