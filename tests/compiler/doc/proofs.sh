# RUN
# CHECKS: 2
# --prove shows the verdict of dolc prove about each function.
cd "$scratch" || exit 2
cat >shown.dol <<'DOL'
module shown @ 1.0.0

fun half(n: UInt64) -> UInt64 {
    n / 2
}

fun less(n: UInt64) -> UInt64 {
    n - 1
}
DOL
dolc doc --prove --pages markdown -o site shown.dol || exit 1
grep -o '^.*Proof.*$\|^#.* half.*$\|^#.* less.*$' site/shown.md >told
cat told
[ "$(grep -c 'Proof' told)" -eq 2 ] && grep -A 1 half told | grep -q 'nothing traps' &&
    grep -A 1 less told | grep -q 'some valid arguments' && echo "ok proofs" || echo "not ok proofs"
dolc doc --pages markdown -o plain shown.dol || exit 1
! grep -q Proof plain/shown.md && echo "ok without proofs" || echo "not ok without proofs"
