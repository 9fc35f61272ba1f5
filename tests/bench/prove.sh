#!/bin/sh
# Measures dolc prove on 1,000 genes with constraints and a function for each: first all proofs, then
# the same with the verdicts of the first run. Dafny and Frama-C prove the same of 100 such functions.
# It prints processor time, which other programs do not change.
# usage: prove.sh BUILDDIR SRCDIR
set -eu
. "$2/tests/bench/size.inc"
work=$(mktemp -d)
trap 'rm -rf "$work"' EXIT
python3 "$2/tests/bench/gen_genes.py" "$(pick 1000 20)" >"$work/genes.dol"
python3 - "$1/dolc" "$work" "$(pick 100 2)" <<'PY'
import os, pathlib, resource, shutil, subprocess, sys
dolc, work = sys.argv[1], pathlib.Path(sys.argv[2])
os.environ.update(HOME=str(work), XDG_CACHE_HOME=str(work / "cache"))

def used():
    all = resource.getrusage(resource.RUSAGE_CHILDREN)
    return all.ru_utime + all.ru_stime

def seconds(*command, rounds=1):
    times = []
    for _ in range(rounds):
        start = used()
        subprocess.run(command, stdout=subprocess.DEVNULL, stderr=subprocess.DEVNULL, check=True)
        times.append(used() - start)
    return sorted(times)[rounds // 2]

genes = str(work / "genes.dol")
fresh = seconds(dolc, "prove", "--fresh", genes, rounds=5)
seconds(dolc, "prove", genes)
again = seconds(dolc, "prove", genes, rounds=9)
print(f"prove: 1000 genes {fresh * 1e3:.0f} ms, from the cache {again * 1e3:.0f} ms")

def compare(name, time):
    """Prints the time for 100 functions. The time for a file without functions is not in it."""
    print(f"prove: {name} {time * 1e3:.0f} ms for 100 functions, {time * 10 / fresh:.0f} times as long for each")

source = work / "genes.dfy"
source.write_text("newtype u64 = x | 0 <= x < 0x1_0000_0000_0000_0000\n" + "".join(f"""
method Span{i}(low: u64, high: u64) returns (r: u64)
    requires low <= high < {1000 + i}
    ensures r == high - low
{{ r := high - low; }}
""" for i in range(int(sys.argv[3]))))
if shutil.which("dafny"):
    empty = work / "empty.dfy"
    empty.write_text("newtype u64 = x | 0 <= x < 0x1_0000_0000_0000_0000\n")
    compare("Dafny", seconds("dafny", "/compile:0", str(source)) - seconds("dafny", "/compile:0", str(empty)))
else:
    print("prove: Dafny is not installed (Debian package dafny)")
if not shutil.which("frama-c") or not shutil.which("why3"):
    print("prove: Frama-C and why3 are not installed (Debian packages frama-c-base, why3)")
    sys.exit()
source = work / "genes.c"
source.write_text("#include <stdint.h>\n" + "".join(f"""
/*@ requires low <= high && high < {1000 + i};
    assigns \\nothing;
    ensures \\result == high - low; */
uint64_t span{i}(uint64_t low, uint64_t high) {{ return high - low; }}
""" for i in range(int(sys.argv[3]))))
subprocess.run(["why3", "config", "detect"], stdout=subprocess.DEVNULL, stderr=subprocess.DEVNULL)
command = "frama-c", "-wp", "-wp-rte", "-warn-unsigned-overflow", "-wp-prover", "z3"
empty = work / "empty.c"
empty.write_text("#include <stdint.h>\n")
compare("Frama-C", seconds(*command, str(source)) - seconds(*command, str(empty)))
PY
