# RUN
# CHECKS: 9
# NEEDS: enr:spirits wat2wasm
"""Hostile modules, exact fuel and the seccomp filter, on a worker without a node."""
import pathlib
import signal
import subprocess

from lab import BUILD, check, expect, main
from spirits.worker import (ALLOCATOR, DONE, FAILED, HOST_CALLS, MEMORY, Worker, call, compile_dol,
                            entry, forever, imports, types_of, wasm)

ZERO = entry("(i64.const 0)")


def fails(why, *parts, **options):
    with Worker(wasm(*parts), **options) as worker:
        last = worker.run()
        expect(last.kind == FAILED and why in last.text, f"{parts}: {last}")
        return worker


@check
def limits_stop_a_module(_):
    fails("limits.fuel", forever())
    fails("limits.fuel", "(memory 1000)", forever("(memory.fill (i32.const 0) (i32.const 1) (i32.const 65000000))"))
    fails("stack exhausted", entry("(i64.add (call $run (local.get 0)) (i64.const 1))"))
    fails("limits.memory_mb", "(memory 65536)", ZERO)
    fails("limits.memory_mb", MEMORY, forever("(drop (memory.grow (i32.const 64)))"))
    fails("table", "(table 1000000000 funcref)", ZERO)
    fails("start", "(func $s (loop $l (br $l))) (start $s)", ZERO)
    flood = fails("limits.fuel", imports("time_ms"), forever(call("time_ms", [])))
    expect(flood.calls == 10**7 // 30_000, f"{flood.calls} calls")


@check
def only_granted_functions_can_be_imported(_):
    fails("unknown import", '(import "enr.spirit" "mint" (func))', ZERO)
    fails("WASI", '(import "wasi_snapshot_preview1" "time_ms" (func (result i64)))', ZERO)
    fails("wrong type", '(import "enr.spirit" "time_ms" (func (result i32)))', ZERO)
    fails("wrong type", '(import "enr.spirit" "time_ms" (memory 1))', ZERO)
    for index, (name, _, _) in enumerate(HOST_CALLS):
        fails("manifest", imports(name), ZERO, granted=~(1 << index))


@check
def every_pointer_of_every_host_function_is_checked(_):
    for name, _, _ in HOST_CALLS:
        kinds = types_of(name)[0]
        for at in (i for i, kind in enumerate(kinds) if kind in ("address", "length")):
            for wild in (-4, 65_533):
                arguments = [wild if i == at else 8 for i in range(len(kinds))]
                worker = fails("outside its memory", imports(name), MEMORY, ALLOCATOR, forever(call(name, arguments)))
                expect(not worker.calls, f"{name} has reached the node")
    reader = imports("store_get", "time_ms"), MEMORY, forever(call("store_get", [0, 0, 1]))
    for why, body in (("outside its memory", "(i32.const -1)"), ("limits.fuel", "(loop $l (br $l)) (unreachable)"),
                      ("has called a host function", "(i32.wrap_i64 (call $time_ms))")):
        fails(why, *reader, ALLOCATOR.replace("(i32.const 1024)", body))


@check
def fuel_does_not_depend_on_slices_or_earlier_runs(lab):
    filling = wasm(MEMORY, entry("(drop (memory.grow (i32.const 9)))"
                                 "(memory.fill (i32.const 0) (i32.const 1) (i32.const 600000)) (i64.load8_u (i32.const 7))"))
    for module, name, text, output in ((compile_dol("runtime/enr/spirits/buyer.dol", lab.directory), "handle", "Hi", "refused"),
                                       (filling, "run", "", "1")):
        with Worker(module, name) as worker:
            results = {worker.run(text, 10**8, size) for size in (10**8, 1, 7, 1000, 10**8)}
            expect(len(results) == 1, str(results))
            (last,) = results
            expect((last.kind, last.text) == (DONE, output), str(last))
            for size in (13, 10**8):
                expect(worker.run(text, last.fuel, size) == last, "the exact fuel is not enough")
                expect(worker.run(text, last.fuel - 1, size).kind == FAILED, "less fuel is enough")


@check
def an_entry_is_called_with_its_dol_types(lab):
    entries = {"(x: Int32) -> String { x.to_string() }": "70", "(x: String) -> UInt64 { x.len() }": "2",
               "(x: UInt64) -> UInt64 { UInt64::max_value() - x }": str(2**64 - 71), '() -> String { "a" }': "a",
               "(x: String) { trap(x) }": ": 70", "(x: String) -> Option<String> { Some(x) }": "json = true",
               "(x: String, y: String) -> String { x + y }": "json = true"}
    source = pathlib.Path(lab.directory, "m.dol")
    source.write_text("module m\n" + "".join(f"fun f{i}{text}\n" for i, text in enumerate(entries)))
    module = compile_dol(source, lab.directory, "-O0")
    for i, expected in enumerate(entries.values()):
        with Worker(module, f"f{i}") as worker:
            last = worker.run("70")
            expect(last.text == expected or last.kind == FAILED and last.text.endswith(expected), f"f{i}: {last}")


@check
def json_is_read_without_the_node(lab):
    source = pathlib.Path(lab.directory, "m.dol")
    source.write_text('module m\nuse enr.spirit.json_get\nfun run(x: String) -> String { json_get(x, "/a/1") }\n')
    with Worker(compile_dol(source, lab.directory, "-O0")) as worker:
        for value, expected in (('"\\u00e9\\n"', "\u00e9\n"), ("[1, 2]", "[1, 2]"), ("", ""),
                                (f'"{"x" * 5_000_000}"', "x" * 5_000_000)):
            last = worker.run('{"a": [0, %s]}' % value, 10**9)
            expect((last.kind, last.text, worker.calls) == (DONE, expected, 0), str(last)[:200])


@check
def code_behind_the_end_of_a_function_is_invalid(_):
    with Worker(wasm("(func (block) (loop))").replace(b"\x02\x40\x0b", b"\x01\x01\x0b")) as worker:
        expect("invalid WebAssembly" in worker.loaded.text, str(worker.loaded))


@check
def a_loop_costs_its_instructions(_):
    count_down = "(loop $l (br_if $l (i64.ne (local.tee 0 (i64.sub (local.get 0) (i64.const 1))) (i64.const 0))))"
    with Worker(wasm(entry(count_down + "(i64.const 0)"))) as worker:
        fuel = worker.run("2000").fuel - worker.run("1000").fuel
        expect(fuel == 1000 * (7 + 1), f"{fuel}: seven instructions and the block; if wasmi has changed, change METER")


@check
def a_worker_that_breaks_out_is_killed(_):
    for action in ("open", "socket", "kill", "exec", "code", "data"):
        code = subprocess.run([BUILD / "spirits/escape", action]).returncode
        expect(code == (0 if action == "data" else -signal.SIGSYS), f"{action}: status {code}")


main()
