"""Builds programs of enr with planted faults, without building enr again.

Only the C files that a fault changes are compiled. They are linked ahead of the build's archives,
whose objects they replace. A fault must therefore not change a type or a function's signature.
"""
import functools
import os
import pathlib
import re
import shlex
import shutil
import subprocess

SOURCE, BUILD = pathlib.Path(os.environ["srcdir"]), pathlib.Path(os.environ["builddir"])


def run(command, directory):
    done = subprocess.run(command, cwd=directory, stdout=subprocess.PIPE, stderr=subprocess.STDOUT,
                          text=True)
    if done.returncode != 0:
        raise RuntimeError(f"{shlex.join(map(str, command[:4]))}: {done.stdout[-2000:]}")
    return done.stdout


@functools.cache
def make_variable(name):
    """Returns the words of a variable in the build's Makefile."""
    printed = run(["make", "-s", "--old-file=Makefile", f"--eval=print: ; $(info $({name}))",
                   "print"], BUILD)
    return shlex.split(printed)


def fits(edit):
    """An edit is a file relative to the source tree, a text that it has once, and a new text."""
    file, old, _ = edit
    return (SOURCE / file).read_text().count(old) == 1


class Variants:
    """Makes one variant at a time in `directory`."""

    def __init__(self, directory):
        self.directory, self.objects = pathlib.Path(directory), []
        shutil.copytree(SOURCE / "specs", self.directory / "specs", copy_function=shutil.copyfile)
        self.original = self.generate()

    def generate(self):
        """Returns the text of each file that dolc generates from the copy of specs/."""
        roots = [f"specs/{name}.dol" for name in make_variable("enr_modules")]
        roots += sorted(self.directory.glob("specs/*/subsystem.dol"))
        run(["dolc", "compile", *roots, "-I", "specs", "--target", "c", "-o", "gen"], self.directory)
        return {file: file.read_text() for file in (self.directory / "gen").rglob("*.[ch]")}

    def affected(self, generated):
        """Returns the C files that have changed, or that use a constant whose value has."""
        constants = {name for file, text in generated.items() if file.suffix == ".h"
                     for line in set(text.splitlines()) - set(self.original[file].splitlines())
                     for name in re.findall(r"(\w+) = ", line)}
        return [file for file, text in generated.items() if file.suffix == ".c"
                and (text != self.original[file] or any(name in text for name in constants))]

    def plant(self, edits):
        """Compiles the files that the edits change, for the following calls of link()."""
        texts = {}
        for file, old, new in edits:
            texts[file] = (texts.get(file) or (SOURCE / file).read_text()).replace(old, new)
        for file, text in texts.items():
            (self.directory / file).parent.mkdir(parents=True, exist_ok=True)
            (self.directory / file).write_text(text)
        changed = self.affected(self.generate())
        changed += [self.directory / file for file in texts if file.endswith(".c")]
        assert changed, "the fault does not change any code"
        self.objects = [self.compile(file) for file in changed]
        for file in texts:
            shutil.copyfile(SOURCE / file, self.directory / file)

    def compile(self, file):
        output = file.with_suffix(".o")
        run([*make_variable("CC"), "-std=c11", "-O1", "-w", "-ffp-contract=off",
             f"-I{self.directory}/gen", *make_variable("enr_cppflags"), "-c", file, "-o", output],
            BUILD)
        return output

    def link(self, program):
        """Returns the path of the variant of a program, which is named as in the Makefile."""
        name, output = program.replace("/", "_"), self.directory / pathlib.Path(program).name
        libraries = [f".libs/{word[:-3]}.a" if word.endswith(".la") else word
                     for word in make_variable(f"{name}_LDADD")]
        run([*make_variable("CC"), *make_variable("DOLC_LDFLAGS"), "-o", output, *self.objects,
             *make_variable(f"{name}_OBJECTS"), *libraries, *make_variable("LIBS")], BUILD)
        return output
