# RUN
# CHECKS: 5
# LONG
# TIMEOUT: 40 minutes
# NEEDS: z3
# Proves all of specs/, and fails if a proved obligation is lost. unproved.txt has the number of
# proved obligations, and then each obligation that is not proved. If the result has improved, copy
# the file that this script names over it.
cd "$srcdir" || exit 2
known=tests/specs/unproved.txt
found=$builddir/unproved.txt
dolc prove --fresh --all -I specs specs >"$scratch/all" 2>"$scratch/err"
tail -n 1 "$scratch/err"
{
    grep -c '^[^ ]* proved: ' "$scratch/all"
    sed '/^[^ ]* proved: /d; s/^[^ ]* //' "$scratch/all" | LC_ALL=C sort
} >"$found"
cmp -s "$known" "$found" || echo "the current result is in $found"

# check NAME FILE: passes if the file is empty.
check() {
    [ -s "$2" ] && { cat "$2"; echo "not ok $1"; } || echo "ok $1"
}
# claims FILE [VERDICT]: prints the unproved obligations in the file, without their verdicts.
claims() {
    sed -n "1d; s/^${2:-[a-z ]*}: //p" "$1" | LC_ALL=C sort
}

claims "$known" >"$scratch/known"
claims "$found" | LC_ALL=C comm -13 "$scratch/known" - >"$scratch/lost"
check "every obligation that was proved is still proved" "$scratch/lost"
claims "$found" refuted >"$scratch/refuted"
check "no obligation is refuted" "$scratch/refuted"
grep -B 8 'please report' "$scratch/err" >"$scratch/bugs"
check "no test contradicts a proof" "$scratch/bugs"
[ "$(head -n 1 "$found")" -ge "$(head -n 1 "$known")" ] &&
    echo "ok the number of proved obligations" ||
    echo "not ok only $(head -n 1 "$found") obligations are proved"
grep -q 'proved: ledger.machine.CreditLedger.apply: the law `conservation`' "$scratch/all" &&
    echo "ok conservation of credits" || echo "not ok conservation of credits"
