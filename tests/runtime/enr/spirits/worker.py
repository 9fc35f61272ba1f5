"""An independent client of enr-worker; see runtime/enr/platform/sandbox/frame.h."""
import collections
import os
import pathlib
import re
import struct
import subprocess
import tempfile

LOAD, LOADED, RUN, PROGRESS, CALL, REPLY, DONE, FAILED = range(8)
HEADER = struct.Struct("<2Q3q4Q")
HOST_CALLS = re.findall(r"""^HOST_CALL\((\w+), "(\w*)", '(\w)'""",
                        (pathlib.Path(os.environ["srcdir"])
                         / "runtime/enr/platform/sandbox/host_calls.def").read_text(), re.M)
MEMORY = '(memory (export "memory") 1)'
ALLOCATOR = '(func (export "dol_alloc") (param i32) (result i32) (i32.const 1024))'
Frame = collections.namedtuple("Frame", "kind fuel text")


def wasm(*parts):
    with tempfile.TemporaryFile("w+") as source:  # a simulated process cannot fread from a pipe
        source.write(f"(module {' '.join(parts)})")
        source.seek(0)
        return subprocess.run(["wat2wasm", "-", "--output=-"], stdin=source, stdout=subprocess.PIPE,
                              check=True).stdout


def entry(body):
    return f'(func $run (export "run") (param i64) (result i64) {body})'


def forever(body=""):
    return entry(f"(loop $l {body} (br $l)) (unreachable)")


def types_of(name):
    """Returns the parameters of an import, with "address" and "length" for those kinds of i32."""
    ((_, parameters, result),) = [call for call in HOST_CALLS if call[0] == name]
    lowered = {"s": ["address", "length"], "i": ["i32"], "l": ["i64"]}
    return (["address"] * (result in "sr") + [one for letter in parameters for one in lowered[letter]],
            {"i": "i32", "l": "i64"}.get(result, ""))


def imports(*names):
    def one(name):
        parameters, result = types_of(name)
        words = " ".join("i64" if kind == "i64" else "i32" for kind in parameters)
        return f'(import "enr.spirit" "{name}" (func ${name} (param {words}) (result {result})))'
    return " ".join(map(one, names))


def call(name, arguments):
    parameters, result = types_of(name)
    values = " ".join(f"({'i64' if kind == 'i64' else 'i32'}.const {value})" for kind, value in zip(parameters, arguments))
    return f"(call ${name} {values}) {'drop' if result else ''}"


class Worker:
    """`loaded` is the worker's verdict on the module. A worker that dies raises struct.error."""

    def __init__(self, module, name="run", granted=-1):
        self.process = subprocess.Popen([os.environ["builddir"] + "/enr-worker"], env={},
                                        stdin=subprocess.PIPE, stdout=subprocess.PIPE)
        self.send(LOAD, 0, (granted, 0, 0), module, name.encode())
        self.loaded = self.receive()

    def __enter__(self):
        return self

    def __exit__(self, *_):
        self.process.kill()
        self.process.communicate()

    def send(self, kind, fuel, numbers, *strings):
        strings += (b"",) * (4 - len(strings))
        self.process.stdin.write(HEADER.pack(kind, fuel, *numbers, *map(len, strings)) + b"\0".join(strings) + b"\0")
        self.process.stdin.flush()

    def receive(self):
        kind, fuel, _, _, _, *lengths = HEADER.unpack(self.process.stdout.read(HEADER.size))
        return Frame(kind, fuel, self.process.stdout.read(sum(lengths) + 4)[:lengths[0]].decode(errors="replace"))

    def run(self, text="", fuel=10**7, slice_fuel=10**8):
        """Returns the last frame. Every host function returns 200 and "reply"."""
        if self.loaded.kind != LOADED:
            return self.loaded
        self.calls = 0
        self.send(RUN, fuel, (64 << 20, slice_fuel, 0), text.encode())
        while (frame := self.receive()).kind in (PROGRESS, CALL):
            if frame.kind == CALL:
                self.calls += 1
                self.send(REPLY, 0, (200, 0, 0), b"reply")
        return frame


def compile_dol(source, directory, *options):
    output = os.path.join(directory, "module.wasm")
    subprocess.run(["dolc", "compile", source, "--target", "wasm", "-o", output, *options], check=True)
    return pathlib.Path(output).read_bytes()
