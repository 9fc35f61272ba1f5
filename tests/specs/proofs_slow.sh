# RUN
# SLOW
# NEEDS: z3
# Proves the directories of specs/ that proofs.sh omits.
cd "$srcdir" || exit 2
sources=$(ls -d specs/* | grep -vxE 'specs/(enr|ledger)')
baseline=unproved_slow.txt
. tests/specs/proofs.inc
