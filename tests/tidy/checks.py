"""What the style checks in Python share. They run in the top directory of the tree."""
import functools
import os
import pathlib
import re
import traceback

C = (".c", ".cc", ".h", ".y", ".re", ".def")
# What is not written by hand: the output of builds, of package managers and of generators.
GENERATED = re.compile(r"""
    ^(build[^/]*|_build|_inst|dolc-[^/]*|enr\.gen|playground)/ | \.(o|lo|a|la|pyc)$
  | (^|/)(\.git|\.deps|\.libs|__pycache__|autom4te\.cache|cargo|node_modules)/
  | ^aclocal\.m4$ | ^m4/(libtool|lt[a-z~]*)\.m4$
  | ^compiler/syntax/(lexer\.c|parser\.[ch])$
  | ^compiler/.*(/runtime_bytes|/loader_text|/assets|_files)\.h$
  | ^editors/tree-sitter-dol/src/(parser\.c|tree_sitter/)""", re.X)
COMMENT_OR_LITERAL = re.compile(
    r'/\*.*?\*/|//[^\n]*|"(?:\\.|[^"\\\n])*"|\'(?:\\.|[^\'\\\n])+\'', re.S)


@functools.cache
def tree():
    """Walks the directories, because a release has no repository to ask."""
    paths = []
    for folder, folders, names in os.walk("."):
        prefix = (folder + "/").removeprefix("./")
        folders[:] = [name for name in folders if not GENERATED.search(prefix + name + "/")]
        paths += [prefix + name for name in names if not GENERATED.search(prefix + name)]
    return sorted(paths)


def files(places, endings=""):
    """Returns the hand-written files in `places`, which are separated by blanks.

    Each place must have such a file, because a check of nothing would pass."""
    paths = []
    for place in places.split():
        found = [path for path in tree() if path.endswith(endings) and
                 (place in (".", path) or path.startswith(place + "/"))]
        if not found:
            raise FileNotFoundError(f"there are no files to check in {place}")
        paths += found
    return paths


@functools.cache
def read(path):
    return pathlib.Path(path).read_bytes().decode(errors="replace")


@functools.cache
def code(path):
    """Returns a C file without its comments and literals, but with the same line numbers."""
    return COMMENT_OR_LITERAL.sub(lambda match: " " + "\n" * match[0].count("\n"), read(path))


def exceptions(name):
    """Returns the entries of a list in tests/tidy/.

    Each line is `ENTRY -- REASON`, or just `ENTRY` if a comment gives the reason for many."""
    return [line.rsplit(" -- ", 1)[0] for line in read("tests/tidy/" + name).splitlines()
            if line and not line.startswith("#")]


def except_for(name, violations):
    """Yields the messages in the dictionary `violations` whose keys a list does not have.

    An entry that excuses nothing is reported too, so that it cannot excuse a later violation."""
    entries = exceptions(name)
    yield from (message for key, message in violations.items() if key not in entries)
    yield from (f"tests/tidy/{name}: stale entry: {key}" for key in entries
                if key not in violations)


def check(name):
    """A decorator that runs a function, which yields violations, and prints the verdict."""
    def run(function):
        try:
            found = list(function())
        except Exception:
            found = [traceback.format_exc()]
        print("not ok" if found else "ok", name)
        for line in "\n".join(found).splitlines():
            print("  " + line)
    return run
