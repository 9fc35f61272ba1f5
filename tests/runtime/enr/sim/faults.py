#!/usr/bin/env python3
"""Plants faults in the specifications and in the simulator's runtime, one at a time, and shows
whether the simulator notices them.

usage: faults.py --source DIR --build DIR --work DIR [--jobs N] [--fit] [NAME]...

The faults are in faults.txt beside this program. --fit only checks that each still fits the source.
Prints a line for each fault, and a summary. Exit status: 0 if at least 95 % were noticed.
"""
import argparse
import concurrent.futures
import glob
import os
import re
import shutil
import subprocess
import sys
import time

# The sources of `enr` in a build without the daemon, relative to runtime/enr.
ENR = ["cli/cmd_chaos", "cli/cmd_criteria", "cli/cmd_route", "cli/cmd_sim", "cli/faults",
       "cli/json_writer", "cli/main", "cli/user_module", "chaos/report", "chaos/report_html",
       "chaos/runner", "chaos/history", "chaos/history_sim"]
LIBRARIES = [".libs/libutil-core.a", ".libs/libdol.a", "runtime/enr/engines/libengines.a"]
TESTS = ["single", "network", "partition", "regions"]
LIMIT = 300  # seconds for one judge
# The tests have few seeds here, and the scenarios one.
JUDGES = TESTS + [f"chaos {n}" for n in range(1, 9)]
EXPECTED = 0.95


class Fault:
    """One block of faults.txt: a name with its first judge, a file, and lines to replace."""

    def __init__(self, text):
        head, self.file, *lines = text.splitlines()
        self.name, self.judge = (part.strip() for part in head.split("|"))
        self.why = None
        if lines and lines[-1].startswith("missed: "):
            self.why = lines.pop()[8:]
        self.old = "".join(line[1:] + "\n" for line in lines if line[0] in " -")
        self.new = "".join(line[1:] + "\n" for line in lines if line[0] in " +")

    def fits(self, source):
        with open(os.path.join(source, self.file), encoding="utf-8") as file:
            return file.read().count(self.old) == 1


def read_faults():
    path = os.path.join(os.path.dirname(os.path.abspath(__file__)), "faults.txt")
    with open(path, encoding="utf-8") as file:
        blocks = re.split(r"^== ", file.read(), flags=re.M)[1:]
    return [Fault(block.strip("\n")) for block in blocks]


def run(command, **options):
    return subprocess.run(command, stdout=subprocess.PIPE, stderr=subprocess.STDOUT, text=True,
                          errors="replace", check=False, **options)


def object_of(source):
    return source.replace("/", "-")[:-2] + ".o"


class Bench:
    """A copy of the sources, in which one fault at a time is planted."""

    def __init__(self, arguments, number, programs=None):
        self.build = os.path.abspath(arguments.build)
        self.work = os.path.join(os.path.abspath(arguments.work), f"bench{number}")
        shutil.rmtree(self.work, ignore_errors=True)
        os.makedirs(self.work)
        for part in ["specs", "runtime", "tests/runtime/enr/sim", "stdlib"]:
            shutil.copytree(os.path.join(arguments.source, part), os.path.join(self.work, part),
                            ignore=shutil.ignore_patterns("target"))
        self.shared = self.simulator_sources()
        self.programs = {name: [f"tests/runtime/enr/sim/{name}.c"] for name in TESTS}
        self.programs["enr"] = [f"runtime/enr/{name}.c" for name in ENR]
        if programs is not None:
            self.programs = programs
        self.specs_are_faulty = False  # whether node.o contains a planted fault
        self.compile_specs()
        self.compile_c(self.shared + [file for files in self.programs.values() for file in files])

    def find(self, pattern):
        paths = glob.glob(os.path.join(glob.escape(self.work), pattern))
        return sorted(os.path.relpath(path, self.work) for path in paths)

    def simulator_sources(self):
        """Returns the C files that the makefiles list in libsim_la_SOURCES."""
        sources = []
        for name in self.find("runtime/enr/*/local.mk"):
            with open(os.path.join(self.work, name), encoding="utf-8") as file:
                makefile = file.read().replace("\\\n", " ")
            for line in re.findall(r"^libsim_la_SOURCES \+= (.*)", makefile, flags=re.M):
                sources += [word for word in line.split() if word.endswith(".c")]
        return sources

    def root_modules(self):
        """Returns the DOL files that the makefile passes to dolc, in the same order."""
        with open(os.path.join(self.work, "runtime/enr/local.mk"), encoding="utf-8") as file:
            makefile = file.read().replace("\\\n", " ")
        names = re.search(r"^enr_modules = (.*)", makefile, flags=re.M)[1].split()
        return [f"specs/{name}.dol" for name in names] + self.find("specs/*/subsystem.dol")

    def must(self, command, **options):
        done = run(command, cwd=self.work, **options)
        if done.returncode != 0:
            raise RuntimeError(" ".join(command[:4]) + ": " + done.stdout[-2000:])

    def compile_specs(self):
        files = self.root_modules()
        self.must([os.path.join(self.build, "dolc"), "compile", *files, "-I", "specs", "--target",
                   "c", "--single-file", "-o", "gen"], env={**os.environ, "DOLC_STDLIB": "stdlib"})
        # A compiler that is quick matters more here than quick code.
        quick = shutil.which("tcc")
        self.must([*([quick] if quick else ["cc", "-O0"]), "-w", "-c", "-Iruntime", "-Igen",
                   "gen/node/node.c", "-o", "node.o"])

    def compile_c(self, files):
        defines = ["-DSIM_CONSENSUS", "-D_GNU_SOURCE", '-DENR_VERSION="0"', '-DENR_DATADIR="."',
                   '-DENR_INCLUDEDIR="."']
        for file in files:
            self.must(["cc", "-O1", "-w", "-c", "-Iruntime", "-Igen", *defines, file, "-o",
                       object_of(file)])

    def link(self, program):
        objects = ["node.o"] + [object_of(file) for file in self.shared + self.programs[program]]
        libraries = [os.path.join(self.build, name) for name in LIBRARIES]
        if shutil.which("tcc"):  # its code calls its own runtime library
            libraries += re.findall(r"\S*libtcc1\.a", run(["tcc", "-print-search-dirs"]).stdout)
        self.must(["cc", "-o", program, *objects, "-rdynamic", *libraries, "-lcmocka", "-lpthread",
                   "-ldl", "-lm"])

    def notices(self, judge, linked):
        program = "enr" if judge.startswith("chaos") else judge
        if program not in linked:
            self.link(program)
            linked.add(program)
        command = ["./" + program]
        if program == "enr":
            command += [*judge.split(), "--seeds", "1"]
        try:
            return run(command, cwd=self.work, timeout=LIMIT,
                       env={**os.environ, "SEEDS": "1", "CMOCKA_TEST_ABORT": "1"}).returncode != 0
        except subprocess.TimeoutExpired:
            return True

    def complaints(self):
        """Returns the judges that reject the sources without any fault."""
        linked = set()
        return [judge for judge in JUDGES if self.notices(judge, linked)]

    def try_fault(self, fault):
        """Returns the judge that has noticed the fault, or None."""
        path = os.path.join(self.work, fault.file)
        with open(path, encoding="utf-8") as file:
            good = file.read()
        with open(path, "w", encoding="utf-8") as file:
            file.write(good.replace(fault.old, fault.new))
        try:
            in_specs = fault.file.endswith(".dol")
            if in_specs or self.specs_are_faulty:
                self.compile_specs()
            self.specs_are_faulty = in_specs
            if not in_specs:
                self.compile_c([fault.file])
            linked = set()
            for judge in [fault.judge] + [judge for judge in JUDGES if judge != fault.judge]:
                if self.notices(judge, linked):
                    return judge
            return None
        finally:
            with open(path, "w", encoding="utf-8") as file:
                file.write(good)
            if not fault.file.endswith(".dol"):
                self.compile_c([fault.file])


def main():
    parser = argparse.ArgumentParser(description=__doc__.split("\n\n", maxsplit=1)[0])
    for name in ["source", "build", "work"]:
        parser.add_argument("--" + name, required=True)
    parser.add_argument("--jobs", type=int, default=2)
    parser.add_argument("--fit", action="store_true")
    parser.add_argument("names", nargs="*")
    arguments = parser.parse_args()
    faults = [f for f in read_faults() if not arguments.names or f.name in arguments.names]
    unfit = [fault.name for fault in faults if not fault.fits(arguments.source)]
    for name in unfit:
        print(f"{name}: the lines to replace are not in its file, or more than once")
    if unfit or arguments.fit:
        return 1 if unfit else 0
    queue, missed, wrong, started = list(faults), [], [], time.monotonic()

    def work(number):
        bench = Bench(arguments, number)
        if number == 0:
            wrong.extend(bench.complaints())
        while queue:
            fault = queue.pop(0)
            judge = bench.try_fault(fault)
            if not judge:
                missed.append(fault)
            verdict = f"noticed by {judge}" if judge else f"missed: {fault.why or 'unexplained'}"
            print(f"{fault.name}: {verdict}", flush=True)

    with concurrent.futures.ThreadPoolExecutor(arguments.jobs) as pool:
        list(pool.map(work, range(arguments.jobs)))
    for judge in wrong:
        print(f"{judge} fails without any fault")
    noticed = len(faults) - len(missed)
    print(f"{noticed} of {len(faults)} faults were noticed in {time.monotonic() - started:.0f} s")
    good = noticed >= EXPECTED * len(faults) and all(fault.why for fault in missed)
    return 0 if good and not wrong else 1


if __name__ == "__main__":
    sys.exit(main())
