"""Runs programs, in the foreground or in the background."""
import collections
import ctypes
import os
import pathlib
import re
import shlex
import subprocess
import tempfile

from .conditions import TIMEOUT_S, Failure

recent = collections.deque(maxlen=3)  # results, for the report of a failed scenario


class Result(subprocess.CompletedProcess):
    """`output` is stdout followed by stderr. A pattern is a regular expression for a part of it."""

    def __init__(self, *fields):
        super().__init__(*fields)
        self.output = (self.stdout + self.stderr).strip()
        recent.append(self)

    def find(self, pattern):
        """Returns the first group of the first match, or None."""
        found = re.search(pattern, self.output, re.M)
        return found and found[1]

    def says(self, *patterns):
        return all(re.search(pattern, self.output, re.M) for pattern in patterns)

    def exits(self, code, *patterns):
        return self.returncode == code and self.says(*patterns)

    def succeeds(self, *patterns):
        return self.exits(0, *patterns)

    def fails(self, *patterns):
        return self.returncode > 0 and self.says(*patterns)


def run(*command, input="", environment=None, seconds=2 * TIMEOUT_S, cwd=None, user=None):
    """Runs a command to its end. `environment` has additional variables, and `user` is a user id."""
    # The simulated kernel does not see stdio, which would block on an empty or a full pipe.
    with tempfile.TemporaryFile("w+") as file:
        file.write(input)
        file.seek(0)
        done = subprocess.run(list(map(str, command)), capture_output=True, text=True, stdin=file,
                              errors="replace", env={**os.environ, **(environment or {})},
                              timeout=seconds, cwd=cwd, user=user, group=user, pipesize=1 << 20 if "ENR_SIMULATION" in os.environ else -1)
    return Result(done.args, done.returncode, done.stdout, done.stderr)


def run_outside(*command, input="", cwd="."):
    """Like run(), for a tool that the simulated kernel cannot run. No virtual time passes meanwhile."""
    with tempfile.NamedTemporaryFile("w") as source, tempfile.NamedTemporaryFile("r") as output:
        print(input, end="", file=source, flush=True)
        line = shlex.join(["env", "-u", "LD_PRELOAD", "-C", str(cwd), *map(str, command)])
        line = f"exec {line} <{shlex.quote(source.name)} >{shlex.quote(output.name)} 2>&1"
        status = ctypes.CDLL("libc.so.6").system(line.encode())  # not the shim's function
        return Result(list(map(str, command)), os.waitstatus_to_exitcode(status), output.read(), "")


def cc(*arguments):
    """Runs the C compiler for a test's own tool. It omits the sanitizer options of $CC, because a
    preloaded library runs before a sanitizer is ready, and in programs that have none."""
    compiler = [word for word in os.environ.get("CC", "cc").split() if "sanitize" not in word]
    return run(*compiler, *arguments)


class Process(subprocess.Popen):
    """A command in the background, whose stdout and stderr go to the file `log`."""

    def __init__(self, command, log, environment=None, stdin=subprocess.DEVNULL, cwd=None):
        self.log = pathlib.Path(log)
        with open(log, "ab") as file:
            super().__init__(list(map(str, command)), env={**os.environ, **(environment or {})},
                             stdin=stdin, stdout=file, stderr=file, cwd=cwd)

    def runs(self):
        return self.poll() is None

    def result(self):
        """Returns the result so far."""
        return Result(self.args, self.poll(), self.log.read_text(errors="replace"), "")

    def finish(self, seconds=2 * TIMEOUT_S):
        self.wait(seconds)
        return self.result()

    def stop(self):
        stop(self)


def stop(process):
    """Ends any subprocess.Popen, which must obey SIGTERM."""
    process.terminate()
    try:
        process.wait(TIMEOUT_S)
    except subprocess.TimeoutExpired:
        process.kill()
        process.wait()
        raise Failure(f"{' '.join(map(str, process.args))} does not exit after SIGTERM") from None
