# RUN
# BUILD: optimized
# NEEDS: python3
# enr must use every module of specs/.
tool=$srcdir/tests/tidy/shipped.py
found=$(cd "$srcdir" && python3 "$tool" "$builddir/enr.gen/node/node.c" 2>&1)
[ -z "$found" ] && echo "ok every module of specs/ is used" ||
    printf 'not ok every module of specs/ is used\n%s\n' "$found"

# The check itself must notice a module that is compiled and imported, but not reachable from C.
mkdir -p "$scratch/specs/node" "$scratch/runtime/enr/core" && cd "$scratch" || exit 2
cat >specs/node/node.dol <<'END'
module node.node
use node.called.twice
use node.imported.thrice
fun entry(n: UInt64) -> UInt64 { twice(n) }
fun unused(n: UInt64) -> UInt64 { thrice(n) }
END
printf 'module node.called\nfun twice(n: UInt64) -> UInt64 { 2 * n }\n' >specs/node/called.dol
printf 'module node.imported\nfun thrice(n: UInt64) -> UInt64 { 3 * n }\n' >specs/node/imported.dol
echo 'void run(void) { node_node_entry(0, 1); } /* node_imported_thrice */' >runtime/enr/core/core.c
: >runtime/enr/core/subsystems.def
dolc compile specs/node/node.dol specs/node/imported.dol -I specs --target c --single-file -o gen 2>/dev/null
found=$(python3 "$tool" gen/node/node.c | cut -d : -f 1)
[ "$found" = specs/node/imported.dol ] && echo "ok an unreachable module is found" ||
    echo "not ok an unreachable module is found: $found"
