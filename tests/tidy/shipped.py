"""Finds the modules of specs/ that enr does not use.

The roots are the names that the C files of runtime/enr/ mention. A module is used if a root leads
to one of its functions or constraints in the generated C, so an import or an entry in enr_modules
is not enough. A module without functions is used if a root leads to one of its types or
constants."""
import os
import pathlib
import re
import subprocess

from checks import check, code, files, read

WORD = re.compile(r"[A-Za-z_]\w*")
# A definition starts in the first column, and its other lines are indented or start with a brace.
DEFINITION = re.compile(r"^[A-Za-z_].*(?:\n(?:[ {}].*|\w+:.*|(?=\n )))*", re.M)
DEFINED = re.compile(r"^typedef[^{]*\{.*\} (\w+);|^[^=;{(]*?(\w+)(?:\[\d*\])? ?[(=]", re.S)
FUNCTION = re.compile(r"^\s*(?:(?:private|atomic|effect) )*(?:fun|provides|is) (\w+)", re.M)
DECLARATION = re.compile(r"^(?:private )?(?:gene|const|system) (\w+)", re.M)
# The table of all functions, through which dol_invoke calls one of them.
FUNCTION_TABLE = "node_node_functions"
MODULE = "node_node_module"  # F_try finds F through it
# A program of its own, which is installed for `dolc run`. What it calls does not count as used.
DEMONSTRATION = pathlib.Path("specs/demo.dol")


def generate():
    """Returns the C code of enr's modules, compiled to one file, however the build divides it."""
    lists = re.findall(r"^enr_modules \+?=((?:.*\\\n)*.*)", read("runtime/enr/local.mk"), re.M)
    modules = [f"specs/{name}.dol" for name in re.findall(r"[\w/]+", " ".join(lists))]
    output = os.environ["scratch"]
    subprocess.run(["dolc", "compile", *modules, *files("specs", "/subsystem.dol"), "-I", "specs",
                    "--target", "c", "--single-file", "-o", output], check=True)
    return code(output + "/node/node.h") + code(output + "/node/node.c")


def references(generated):
    """Maps each function, type and variable of the generated code to the names that it mentions."""
    graph = {}
    for text in DEFINITION.findall(generated):
        match = DEFINED.match(text)
        if match and FUNCTION_TABLE != match[2]:
            name = match[1] or match[2]
            graph.setdefault(name, set()).update(WORD.findall(text))
            if MODULE in graph[name]:
                graph[name] = {name.removesuffix("_try")}
            if FUNCTION_TABLE in graph[name]:
                graph[name].add(name.removesuffix("_call"))
    return graph


def roots():
    """Includes the names that macros build for each subsystem and layer."""
    text = " ".join(map(code, files("runtime/enr", (".c", ".h"))))
    channels = re.findall(r"\b(?:SUBSYSTEM|LAYER)\((\w+),",
                          text + code("runtime/enr/core/subsystems.def"))
    names = set(WORD.findall(text))
    for pasted in set(re.findall(r"\b\w+(?:##\w+)+", text)):
        names.update(re.sub(r"(?:^|##)(?:name|layer|subsystem)##", channel, pasted)
                     for channel in channels)
    return names


def reachable(graph, start):
    found, pending = set(start), list(start)
    while pending:
        new = graph.get(pending.pop(), set()) - found
        found |= new
        pending += new
    return found


def is_used(path, names):
    source = path.read_text(encoding="utf-8")
    prefix = "_".join(path.relative_to("specs").with_suffix("").parts) + "_"
    own = {name.removeprefix(prefix) for name in names if name.startswith(prefix)}
    functions, declarations = FUNCTION.findall(source), DECLARATION.findall(source)
    if functions and re.search(r"^\s+constraint \w+ \{", source, re.M):
        functions.append("type")  # a gene's descriptor, through which C checks its constraints
    if functions:
        return any(owner + function in own for function in functions
                   for owner in [""] + [name + "_" for name in declarations])
    return any(name in own or name + "_type" in own for name in declarations)


@check("every module of specs/ is used")
def unused_modules():
    names = reachable(references(generate()), roots())
    for path in map(pathlib.Path, files("specs", ".dol")):
        if path != DEMONSTRATION and not is_used(path, names):
            yield f"{path}: enr does not use this module; call it, or move it out of specs/"
