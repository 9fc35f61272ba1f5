# RUN
# LONG
# TIMEOUT: 40 minutes
# NEEDS: z3
# Proves the rules that handle credits. proofs_slow.sh proves the rest of specs/.
cd "$srcdir" || exit 2
sources='specs/enr specs/ledger'
baseline=unproved.txt
. tests/specs/proofs.inc
grep -q 'proved: ledger.machine.CreditLedger.apply: the law `conservation`' "$scratch/all" &&
    echo "ok conservation of credits" || echo "not ok conservation of credits"
