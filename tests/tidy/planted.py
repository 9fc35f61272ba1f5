"""Plants the violations of planted.txt in a copy of the tree, and runs every style check on it."""
import collections
import os
import pathlib
import re
import shutil
import subprocess

from checks import check, read, tree

TIDY = pathlib.Path(__file__).resolve().parent
SCRATCH = pathlib.Path(os.environ["scratch"]).resolve()
COPY = SCRATCH / "copy"
# These take long for the whole tree, so they run last, after the other sources have been removed.
FORMATTERS = ("clang_format.sh", "format.sh")
SKIPPED = 77

Verdict = collections.namedtuple("Verdict", "passed report")


def created(path):
    path.parent.mkdir(parents=True, exist_ok=True)
    return path


def shell(command):
    subprocess.run(command, shell=True, cwd=COPY, check=True)


def plant():
    """Returns the texts that each check must report."""
    for path in tree():
        shutil.copyfile(path, created(COPY / path))
    rows = {}
    for line in read(TIDY / "planted.txt").splitlines():
        kind, _, rest = line.partition(" ")
        if kind == "==":
            texts = rows.setdefault(rest, [])
        elif kind == "~":
            texts.append(rest)
        elif kind == "+":
            path, text = rest.split(" ", 1)
            with created(COPY / path).open("a") as file:
                print(text.replace(r"\t", "\t"), file=file)
        elif kind == "$":
            shell(rest)
        elif kind not in ("", "#"):
            raise ValueError(line)
    shell("set -e; cd build; mkdir .libs; : >libdolc.pc; for c in *.c; do "
          "${CC:-cc} -c $c; ar rc .libs/${c%.c}.a ${c%.c}.o; done")
    return rows


def remove_other_sources():
    for path in list(COPY.rglob("*")):
        if path.suffix in (".c", ".h", ".dol") and "planted" not in path.name:
            path.unlink()


def run(script, root):
    """Returns the verdict of each check, or None if the script lacks a tool."""
    scratch = SCRATCH / f"{root.name}.{script.name}"
    scratch.mkdir()
    places = {"srcdir": root, "builddir": root / "build", "scratch": scratch}
    result = subprocess.run(["python3" if script.suffix == ".py" else "sh", script], cwd=root,
                            env=os.environ | places, stdout=subprocess.PIPE, errors="replace")
    if result.returncode == SKIPPED:
        return None
    return {f"{script.name}: {name}": Verdict(word == "ok", report) for word, name, report
            in re.findall(r"^(ok|not ok) (.*)\n((?:  .*\n)*)", result.stdout, re.M)}


def unreported(verdict, texts):
    if not texts:
        yield "the row expects no text"
    if not verdict or verdict.passed:
        yield "the check passes" if verdict else "there is no such check"
    elif missing := [text for text in texts if text not in verdict.report]:
        yield from (f"not reported: {text}" for text in missing)
        yield verdict.report


scripts = [path for path in sorted(TIDY.glob("*.sh")) + sorted(TIDY.glob("*.py"))
           if path.stem != "planted" and re.search(r"^# RUN\b", read(path), re.M)]
rows = plant()
results = {script.name: run(script, COPY) for script in scripts if script.name not in FORMATTERS}
remove_other_sources()
results |= {name: run(TIDY / name, COPY) for name in FORMATTERS}
skipped = {name for name, found in results.items() if found is None}
verdicts = {name: verdict for found in results.values() if found for name, verdict in found.items()}

for name, texts in rows.items():
    if name.split(":")[0] in skipped:
        print(f"ok {name} # SKIP the script lacks a tool")
    else:
        check(name)(lambda: unreported(verdicts.get(name), texts))


@check("every check has a row in planted.txt")
def unplanted():
    yield from (name for name in verdicts if name not in rows)
    yield from (f"{name} prints no verdict" for name, found in results.items() if found == {})


@check("no check passes on an empty tree")
def vacuous():
    empty = SCRATCH / "empty"
    empty.mkdir()
    for script in scripts:
        yield from (name for name, verdict in (run(script, empty) or {}).items() if verdict.passed)
