# RUN
# CHECKS: 1
# SLOW
# NEEDS: frama-c why3 z3 python3
# Frama-C proves that the conditions of specs/enr that have no loop return what their contracts say, for
# at least 90 % of them. It lists the others.
. "$srcdir/tests/harness/enr.inc"
HOME=$scratch
export HOME
why3 config detect >"$scratch/why3" 2>&1 || { cat "$scratch/why3"; exit 1; }
dolc compile $enr_corpus --target c --acsl --single-file -o "$scratch/c" || exit 1
python3 "$srcdir/tests/compiler/emit/c/acsl.py" "$scratch/c" "$srcdir/runtime" 90 && echo "ok conditions of specs/enr" ||
    echo "not ok conditions of specs/enr"
