"""Runs dolc on modules, and compares the verdicts of `dolc prove` with the traps of real runs."""
import collections
import json
import os
import re
import signal
import subprocess

HOST = ["--host", "gate=true", "--host", "peek=2"]
NOT_OBLIGATIONS = {"trap", "step_limit", "depth_limit", "out_of_memory", "host"}

Module = collections.namedtuple("Module", "name lines runs is_short")
Property = collections.namedtuple("Property", "at verdict function text")


class Crash(Exception):
    """dolc ended with a signal or an unexpected exit code."""


class TooSlow(Exception):
    """dolc has used up its CPU time. A few programs cost as much as hundreds of others."""


class Dolc:
    def __init__(self, program, directory, cpu_seconds):
        self.program, self.directory = os.path.abspath(program), os.path.abspath(directory)
        self.cpu_seconds = cpu_seconds
        os.makedirs(self.directory, exist_ok=True)
        has_model_checker = "--max-states" in self.run(["prove", "--help"], {}).stdout
        self.limits = ["--max-states", "300"] * has_model_checker

    def run(self, arguments, files, environment=None):
        """Writes the files, which map module names to lines, and runs dolc on them."""
        for name, lines in files.items():
            with open(f"{self.directory}/{name}.dol", "w", encoding="utf-8") as file:
                file.write("\n".join(lines) + "\n")
        limit = f'ulimit -c 0; ulimit -St {self.cpu_seconds * max(len(files), 1)}; exec "$@"'
        command = ["/bin/sh", "-c", limit, "sh", self.program, *arguments,
                   *(name + ".dol" for name in files)]
        # Without a C compiler, counterexamples are not replayed in C, which saves most of the time.
        environment = {**os.environ, "CC": "false", **(environment or {})}
        done = subprocess.run(command, cwd=self.directory, env=environment, check=False,
                              capture_output=True, text=True)
        if done.returncode == -signal.SIGXCPU:
            raise TooSlow
        if done.returncode not in (0, 1, 3, 4, 5):
            raise Crash(f"dolc {arguments[0]} ends with {done.returncode}: {done.stderr[-300:]}")
        return done

    def evaluate(self, modules):
        """Returns the trap, or None, of each run by module, and the errors of the other modules."""
        errors = {}
        while modules:
            files = {m.name: m.lines + [f"fun run{i}() {{ {run}; return }}"
                                        for i, run in enumerate(m.runs)] for m in modules}
            calls = [f"--expr={m.name}.run{i}()" for m in modules for i in range(len(m.runs))]
            done = self.run(["eval", "--format", "json", "-W", "no-all", "--max-steps", "100000",
                             *HOST, *calls], files)
            results, _, report = done.stdout.partition('{"diagnostics"')
            found = {os.path.basename(d["file"])[:-4]: f"{d['start']['line']}: {d['message']}"
                     for d in json.loads('{"diagnostics"' + report)["diagnostics"][::-1]
                     if d["severity"] == "error" and d["file"].endswith(".dol")}
            if not found:
                traps = [json.loads(line)["trap"] if line.startswith('{"trap"') else None
                         for line in results.split("\n")[:-1]]
                if len(traps) != len(calls):
                    raise Crash(f"dolc eval omits results: {done.stdout[-300:]}{done.stderr}")
                traps = iter(traps)
                return {m.name: [next(traps) for _ in m.runs] for m in modules}, errors
            errors.update(found)
            modules = [m for m in modules if m.name not in found]
        return {}, errors

    def prove(self, module, mode):
        """Returns the properties and the diagnostics. The mode is "builtin", "z3" or "cache"."""
        options = {"builtin": ["--fresh", "--solver", ""], "z3": ["--fresh"], "cache": []}[mode]
        # --solver would disable the cache, so z3 is hidden instead.
        environment = {"XDG_CACHE_HOME": self.directory, "PATH": "/nonexistent"}
        done = self.run(["prove", "--all", "--trials", "1", *options, *self.limits],
                        {module.name: module.lines}, environment if mode == "cache" else None)
        rows = re.findall(r"^(\S+): ([a-z ]+): (\S+): (.*)", done.stdout, re.M)
        if done.returncode == 1:
            raise Crash("dolc prove rejects what dolc eval accepts: " + done.stderr[-300:])
        return [Property(*row) for row in rows], done.stderr


def own_frames(trap):
    """Returns the frames of the trap, innermost first, without those of the run that calls."""
    frames = trap["trace"]
    ends = [i for i, frame in enumerate(frames) if re.search(r"\.run\d+$", frame["function"])]
    return frames[:ends[0]] if ends else []


def is_obligation(trap):
    """A `trap` statement, a limit and a call that violates its precondition are not failures."""
    if not trap or trap["kind"] in NOT_OBLIGATIONS:
        return False
    return len(own_frames(trap)) > (trap["kind"] == "requires")


def accounts_for(module, claim, trap):
    """Whether the property covers the trap: it is located at the trap or at one of the calls that
    led to it, or it is a law or the catch-all property of one of the running functions."""
    frames = own_frames(trap)
    if any(claim.at == frame["at"] for frame in frames):
        return True
    if claim.text.startswith("the systems in this"):  # a trap is located at the law instead
        is_law = trap["kind"] == "law" or any(".law_" in frame["function"] for frame in frames)
        return is_law and any(claim.function == frame["function"] for frame in frames)
    _, line, column = claim.at.split(":")
    if not re.search(r"(fun|provides) $", module.lines[int(line) - 1][:int(column) - 1]):
        return False
    law = re.search(r"the law `(\w+)`", claim.text)
    if law and not any(law[1] in text for text in
                       [trap.get("message", "")] + [frame["function"] for frame in frames]):
        return False
    return any(claim.function == frame["function"] for frame in frames)


def find_unsoundness(module, traps, properties, diagnostics):
    """Returns a description of the first verdict that a run contradicts, or None."""
    prefix = module.name + ".dol:"
    for text in re.split(r"^(?=\S+\.dol:\d)", diagnostics, flags=re.M):
        if "please report" in text:
            return "the cross-check refutes a proof: " + text.splitlines()[0]
    sound = {"proved", "bounded"} if module.is_short else {"proved"}
    unproved = [p for p in properties if p.at.startswith(prefix) and p.verdict not in sound]
    for run, trap in zip(module.runs, traps):
        if not is_obligation(trap):
            continue
        if not any(accounts_for(module, claim, trap) for claim in unproved):
            return f"proved, but traps ({trap['kind']} at {trap['at']}): {run}"
        line = int(trap["at"].split(":")[1])
        if len(own_frames(trap)) == 1 and module.lines[line - 1].endswith("// reached") and \
                re.search(rf"^{prefix}{line}:\d+: .*W1154", diagnostics, re.M):
            return f"a dead branch is reached at {trap['at']}: {run}"
    return None
