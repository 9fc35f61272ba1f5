# RUN
# CHECKS: 10
# NEEDS: python3 dot
# Functions that may trap must be documented as such.
set -u
. "$srcdir/tests/harness/enr.inc"
compare() { # name, files...
    name=$1
    shift
    # The loops that the compiler makes for `find` and `position` add to a counter, and HIR treats
    # every addition as a possible trap.
    found=$(python3 "$srcdir/tests/compiler/doc/effects.py" dolc "$scratch/$name" "$@" 2>&1 |
        grep -vxE 'lists\.looks|text\.measure')
    if [ -z "$found" ]; then echo "ok $name"; else echo "$found"; echo "not ok $name"; fi
}
compare enr $enr_corpus
compare cases $enr_corpus "$srcdir/tests/specs/enr/cases.dol"
for name in depth detours flow laws lists maps numbers text; do
    compare "$name" "$srcdir/tests/compiler/run/$name.dol"
done
