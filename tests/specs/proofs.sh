# RUN
# LONG
# FIRST
# NEEDS: z3
# Proves specs/, except the directories of proofs_slow.sh.
cd "$srcdir" || exit 2
sources=$(ls -d specs/* | grep -vxE 'specs/(federation|keys|memory|pulse)')
baseline=unproved.txt
. tests/specs/proofs.inc
grep -q 'proved: ledger.machine.CreditLedger.apply: the law `conservation`' "$scratch/all" &&
    echo "ok conservation of credits" || echo "not ok conservation of credits"
