"""Runs dolc on modules, and compares the verdicts of `dolc prove` with the traps of real runs."""
import collections
import json
import os
import re
import signal
import subprocess

HOST = ["--host", "gate=true", "--host", f"peek[]={[2, 0, 2, 2, 1, 3, 0] * 100}"]
LIBRARY_SUFFIX = "_library"
# DOL code cannot call a migration. A program therefore has it as a function for `dolc eval`, and
# these replacements turn that function into a migration for `dolc prove`.
MIGRATION = {
    r"fun upgrade\((\w+): \w+, (\w+): \w+\) -> Upgraded \{":
        r"evolves Stored > Upgraded @ 2.0.0 { migrate from Stored { let (\1, \2) = (old.a, old.b)",
    r"\} // upgrade": "} }",
}
NOT_OBLIGATIONS = {"trap", "step_limit", "depth_limit", "out_of_memory", "host"}

Module = collections.namedtuple("Module", "name lines runs is_short")
Property = collections.namedtuple("Property", "at verdict function text")


class Crash(Exception):
    """dolc ended with a signal or an unexpected exit code."""


class TooSlow(Exception):
    """dolc has used up its CPU time. A few programs cost as much as hundreds of others."""


def split_files(name, lines):
    """Returns the lines of each file of a program, whose library may be a module of its own. A line
    has the same number in its file as in the program."""
    heading = f"module {name}{LIBRARY_SUFFIX}"
    if heading not in lines:
        return {name: lines}
    at = lines.index(heading)
    return {name: lines[:at], name + LIBRARY_SUFFIX: [""] * at + lines[at:]}


def with_migration(line):
    for pattern, replacement in MIGRATION.items():
        line = re.sub(pattern, replacement, line)
    return line


def program_of(path):
    return os.path.basename(path).removesuffix(".dol").removesuffix(LIBRARY_SUFFIX)


class Dolc:
    def __init__(self, program, directory, cpu_seconds):
        self.program, self.directory = os.path.abspath(program), os.path.abspath(directory)
        self.cpu_seconds = cpu_seconds
        os.makedirs(self.directory, exist_ok=True)

    def run(self, arguments, files, environment=None):
        """Writes the files, which map module names to lines, and runs dolc on them. Every second
        library is only imported, so that `dolc prove` examines it only at its call sites."""
        for name, lines in files.items():
            with open(f"{self.directory}/{name}.dol", "w", encoding="utf-8") as file:
                file.write("\n".join(lines) + "\n")
        limit = f'ulimit -c 0; ulimit -St {self.cpu_seconds * max(len(files), 1)}; exec "$@"'
        command = ["/bin/sh", "-c", limit, "sh", self.program, *arguments,
                   "-I", ".",
                   *(name + ".dol" for name in files
                     if not re.search(r"[13579]" + LIBRARY_SUFFIX, name))]
        environment = {**os.environ, **(environment or {})}
        done = subprocess.run(command, cwd=self.directory, env=environment, check=False,
                              capture_output=True, text=True)
        if done.returncode == -signal.SIGXCPU:
            raise TooSlow
        if done.returncode not in (0, 1, 3, 4, 5):
            raise Crash(f"dolc {arguments[0]} ends with {done.returncode}: {done.stderr[-300:]}")
        return done

    def evaluate(self, modules):
        """Returns the trap, or None, of each run by module, and the errors of the other modules."""
        # A module gets its own process if it would affect the others: peek() consumes a shared list
        # of results, and a top-level law applies to the systems of all modules.
        alone = [m for m in modules if re.search(r"peek\(|constraint Rules", " ".join(m.lines))]
        traps, errors = {}, {}
        for batch in [[m for m in modules if m not in alone]] + [[m] for m in alone]:
            for total, part in zip((traps, errors), self.evaluate_batch(batch)):
                total.update(part)
        return traps, errors

    def evaluate_batch(self, modules):
        errors = {}
        while modules:
            files = {}
            for m in modules:
                files.update(split_files(m.name, list(m.lines)))
                files[m.name] += [f"fun run{i}() {{ {run}; return }}"
                                  for i, run in enumerate(m.runs)]
            calls = [f"--expr={m.name}.run{i}()" for m in modules for i in range(len(m.runs))]
            done = self.run(["eval", "--format", "json", "-W", "no-all", "--max-steps", "100000",
                             *HOST, *calls], files)
            results, _, report = done.stdout.partition('{"diagnostics"')
            found = {program_of(d["file"]): f"{d['start']['line']}: {d['message']}"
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
        # With several jobs, the limit on CPU time would end a worker, which looks like a crash.
        options += ["--jobs", "1"]
        done = self.run(["prove", "--all", "--trials", "1", "--max-states", "300", *options],
                        split_files(module.name, list(map(with_migration, module.lines))),
                        environment if mode == "cache" else None)
        listing = done.stdout.replace("Upgraded.migrate_1.0.0", "upgrade")
        rows = re.findall(r"^(\S+): ([a-z ]+): (\S+): (.*)", listing, re.M)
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
    head = with_migration(module.lines[int(line) - 1])[:int(column) - 1]
    if not re.search(r"(fun|provides) $|^evolves .*\{ $", head):
        return False
    law = re.search(r"the law `(\w+)`", claim.text)
    if law and not any(law[1] in text for text in
                       [trap.get("message", "")] + [frame["function"] for frame in frames]):
        return False
    return any(claim.function == frame["function"] for frame in frames)


def find_unsoundness(module, traps, properties, diagnostics):
    """Returns a description of the first verdict that a run contradicts, or None."""
    for text in re.split(r"^(?=\S+\.dol:\d)", diagnostics, flags=re.M):
        if "please report" in text:
            return "the cross-check refutes a proof: " + text.splitlines()[0]
    sound = {"proved", "bounded"} if module.is_short else {"proved"}
    unproved = [p for p in properties if module.name in p.at and p.verdict not in sound]
    for run, trap in zip(module.runs, traps):
        if not is_obligation(trap):
            continue
        if not any(accounts_for(module, claim, trap) for claim in unproved):
            return f"proved, but traps ({trap['kind']} at {trap['at']}): {run}"
        file, line, _ = trap["at"].split(":")
        if len(own_frames(trap)) == 1 and module.lines[int(line) - 1].endswith("// reached") and \
                re.search(rf"^{file}:{line}:\d+: .*W1154", diagnostics, re.M):
            return f"a dead branch is reached at {trap['at']}: {run}"
    return None
