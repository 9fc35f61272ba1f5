"""Finds fields that nothing reads and functions that nothing calls, by their names.
usage: unused.py, in the top folder

If only one source file declares a structure, its fields must be read in that file. All other fields
may be read anywhere. Names that macros construct from words in .def files count as uses."""
import collections
import re

from checks import C, COMMENT_OR_LITERAL, check, code, except_for, files, read

STRUCT = re.compile(r"\b(?:struct|union)\s*\w*\s*\{")
# The C compiler reports unused static functions, unless they are inline.
FUNCTION = re.compile(r"^(?!static\b(?! inline)|typedef\b|extern\b|return\b|else\b)"
                      r"[A-Za-z_][\w ]*[ *]+(\w+)\([^;{}]*\)\s*\{", re.M)
PROTOTYPE = re.compile(r"^(?!return\b)[A-Za-z_][\w ]*[ *]+(\w+)\([^;{}]*\)[^;{}=]*;", re.M)
MEMBER = re.compile(r"(\*\s*\w+)?(?:->|\.)\s*([A-Za-z_]\w*)\b(?=\s*(\S{0,3}))")
PASTED = re.compile(r"\b(\w+)##")


def sources(places):
    return {path: code(path) for path in files(places, C) if "/golden/" not in path}


def body(text, start):
    """Returns the text between a '{' and the matching '}'."""
    depth, at = 1, start
    while depth and at < len(text):
        depth += {"{": 1, "}": -1}.get(text[at], 0)
        at += 1
    return text[start:at - 1]


def fields_of(text):
    """Returns the names of the fields that the structures of a file declare."""
    for match in STRUCT.finditer(text):
        inside = body(text, match.end())
        while re.search(r"\{[^{}]*\}", inside):  # Inner structures are found separately.
            inside = re.sub(r"\{[^{}]*\}", " ", inside)
        for declaration in inside.split(";"):
            pointer = re.search(r"\(\s*\*\s*(\w+)\s*\)\s*\(", declaration)
            if pointer:
                yield pointer.group(1)
                continue
            declaration = re.sub(r"\b(?:SLICE|VEC)\([^()]*\)", "int", declaration)
            if "(" in declaration or "#" in declaration:
                continue
            for part in declaration.split(","):
                name = re.search(r"\b([a-z_]\w*)\s*(?:\[[^\]]*\]\s*)*(?::\s*\d+)?\s*$", part)
                words = len(part.split()) + part.count("*")
                if name and words > (0 if part is not declaration else 1):
                    yield name.group(1)


def read_names(text):
    """Returns every x of `a.x` and `a->x` that is read. Assignments to it do not count, except
    `*a->x = …`."""
    return {name for through, name, after in MEMBER.findall(text)
            if through or not re.match(r"=(?!=)", after)}


@check("every field in compiler/ is read")
def unused_fields():
    texts = sources("compiler")
    anywhere = read_names(" ".join(texts.values()))
    for path, text in texts.items():
        if path.endswith(".y"):
            continue  # Bison reads the fields of its %union
        here = read_names(text) if path.endswith(".c") else anywhere
        for name in sorted(set(fields_of(text))):
            if name not in here:
                yield f"{path}: the field `{name}` is never read"


def called_by_generated_code():
    """Returns the names in the string literals of the back ends."""
    literals = [text for path in files("compiler/emit", C)
                for text in COMMENT_OR_LITERAL.findall(read(path)) if text.startswith('"')]
    # export_runtime adds the prefix.
    exports = re.findall(r'"(\w+)"', read("compiler/emit/wasm/invoke.c"))
    names = re.findall(r"\w+", re.sub(r"\\.", " ", " ".join(literals)))
    return {*names, *("dol_wasm_" + name for name in exports)}


def uncalled(paths, callers):
    """Returns a finding for each function of the files that nothing under `callers` calls."""
    texts = sources(callers)

    def words_of(paths):
        return [word for path in paths for word in re.findall(r"\w+", texts[path])]

    uses = collections.Counter(words_of(texts))
    for text in texts.values():
        uses.subtract(FUNCTION.findall(text) + PROTOTYPE.findall(text))
    rows = set(words_of(path for path in texts if path.endswith(".def")))
    entry_points = {"main", *words_of(files("include", C))}
    generated_calls = called_by_generated_code()
    pasted = set(PASTED.findall(" ".join(texts.values())))
    found = {}
    for path in paths:
        for match in FUNCTION.finditer(texts[path]):
            name = match[1]
            if name in entry_points or (path.startswith("runtime/") and name in generated_calls):
                continue
            itself = re.findall(r"\w+", body(texts[path], match.end())).count(name)
            made = any(name.startswith(p) and name[len(p):] in rows for p in pasted)
            if uses[name] <= itself and not made:
                found[name] = f"{path}: nobody calls `{name}`"
    return found


@check("every function is called, and in enr not only by tests")
def unused_functions():
    # The simulator and the client library exist to be called by other programs.
    daemon = [path for path in files("runtime/enr", C) if not re.search("/(sim|client)/", path)]
    anywhere = uncalled(files("compiler runtime", C), "compiler include runtime tests")
    return except_for("uncalled.txt", anywhere | uncalled(daemon, "include runtime"))
