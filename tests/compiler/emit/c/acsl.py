#!/usr/bin/env python3
"""Proves with Frama-C that the conditions of constraints return what their contracts say.

  acsl.py FOLDER RUNTIME PERCENT   FOLDER has the output of `dolc compile --single-file --acsl`

A condition is a function in a table of dol_Conjunct. Those with a loop are left out; of the others, PERCENT
must be proved: equal to the constraint, and free of run-time errors. Prints all that are not, with the reason.
What is assumed is that dol_is_finite does what its name says.
"""
import pathlib
import re
import subprocess
import sys

FRAMAC = "/usr/share/frama-c/libc"
# GNU C and C11 that Frama-C does not know.
FINITE = b"static inline _Bool dol_is_finite("
ASSUMED = rb"/*@ assigns \nothing; ensures \result != 0 <==> \is_finite(a); */" + b"\n" + FINITE
WITHOUT = ["-D__attribute__(x)=", "-D_Noreturn=", "-D_Static_assert(x,y)="]


def functions(text):
    """Name -> (contract or "", body, the whole function)."""
    found = {}
    for m in re.finditer(r"^(?:static |DOL_INLINE )*bool (\w+)\(dol_Context \*ctx[^;{]*\)\n\{\n(.*?)^\}",
                         text, re.M | re.S):
        before = text[:m.start()].rstrip()
        contract = before[before.rindex("/*@"):] if before.endswith("; */") else ""
        found[m.group(1)] = contract, m.group(2), m.group(0)
    return found


def calls(body):
    return set(re.findall(r"\b(\w+)\(", body)) - {"sizeof", "if", "while", "for", "switch", "return"}


def has_loop(name, all_functions, seen=()):
    """Functions of the runtime compare and walk texts and lists, unless they have to do with numbers."""
    if name not in all_functions:
        return name.startswith("dol_") and not re.search(r"_[uif]\d+$|_finite$", name)
    body = all_functions[name][1]
    return bool(re.search(r"\b(for|while) \(", body)) or any(
        has_loop(c, all_functions, (*seen, name)) for c in calls(body) if c not in seen and c != name)


def helpers_of(names, all_functions):
    """The functions with contracts that these call, directly or not. Callees come first."""
    found = []
    for name in names:
        for callee in sorted(calls(all_functions[name][1])):
            if callee in all_functions and all_functions[callee][0]:
                found += helpers_of([callee], all_functions) + [callee]
    return list(dict.fromkeys(found))


def reason(body):
    if "dol_add_" in body or "dol_mul_" in body:
        return "its arithmetic can trap"
    if re.search(r"\+ |\* |- ", body):
        return "sums of floats are rounded"
    return "ACSL has no short words for it"


def prove(folder, runtime, header, names, all_functions):
    """The goals of each function that are not proved. Frama-C reads only these functions, because it does not
    know all of the others' C."""
    source, flat = folder / "conditions.txt", folder / "flat.i"
    short = {name: f"c{i}" for i, name in enumerate(names)} # Frama-C cuts long names off
    text = "\n".join(f"\n{all_functions[n][0]}\n{all_functions[n][2]}" for n in names)
    text = text.replace("DOL_INLINE ", "") # inline functions get other names
    text = re.sub(r"\w+", lambda m: short.get(m.group(), m.group()), text)
    source.write_text(f'#include "{header}"\n{text}')
    command = ["gcc", "-E", "-C", "-nostdinc", "-m64", "-D__FRAMAC__", "-D__FC_MACHDEP_X86_64", f"-I{FRAMAC}",
               f"-I{runtime}", f"-I{folder}", *WITHOUT, "-xc", str(source)]
    flat.write_bytes(subprocess.run(command, check=True, stdout=subprocess.PIPE).stdout.replace(FINITE, ASSUMED))
    options = ["-c11", "-kernel-warn-key", "annot-error=active", "-wp", "-wp-rte", "-wp-model", "Typed+cast",
               "-wp-prover", "z3", "-wp-timeout", "60", "-wp-fct", ",".join(short.values())]
    answer = subprocess.run(["frama-c", *options, str(flat)], stdout=subprocess.PIPE, text=True).stdout
    goals = dict(re.findall(r"Goal typed_cast_(\w+) : (\w+)", answer))
    if not goals:
        sys.exit("Frama-C has proved nothing:\n" + answer[-2000:])
    open_ = {}
    for name in names:
        own = {g.partition("_")[2]: v for g, v in goals.items() if g.startswith(short[name] + "_")}
        if "ensures" not in own:
            open_[name] = "its contract was not read"
        for goal, verdict in own.items():
            if verdict != "Valid":
                open_[name] = f"{goal}: {verdict}"
    return open_


def main():
    folder, runtime, percent = pathlib.Path(sys.argv[1]), sys.argv[2], int(sys.argv[3])
    source, = folder.rglob("*.c")
    text = source.read_text()
    all_functions = functions(text)
    conditions = []
    for table in re.findall(r"dol_Conjunct \w+\[\] = \{\n(.*?)^\};", text, re.M | re.S):
        conditions += re.findall(r"\"(?:,|,\n) *(\w+),\s*(?:&|NULL)", table)
    conditions = sorted(set(conditions))
    plain = [c for c in conditions if not has_loop(c, all_functions)]
    with_contract = [c for c in plain if all_functions[c][0]]
    helpers = helpers_of(with_contract, all_functions)
    header = source.relative_to(folder).with_suffix(".h")
    open_ = prove(folder, runtime, header, helpers + with_contract, all_functions)
    for c in plain:
        if not all_functions[c][0]:
            open_[c] = "no contract: " + reason(all_functions[c][1])
    for name, why in sorted(open_.items()):
        print(f"{name}: {why}")
    proved = sum(c not in open_ for c in plain)
    print(f"{len(conditions)} conditions, {len(plain)} without a loop, {proved} proved")
    return 0 if plain and proved * 100 >= len(plain) * percent and not any(h in open_ for h in helpers) else 1


if __name__ == "__main__":
    sys.exit(main())
