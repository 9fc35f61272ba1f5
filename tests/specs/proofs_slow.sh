# RUN
# SLOW
# NEEDS: z3
# Proves the directories of specs/ that proofs.sh omits, whose strings take the prover minutes.
cd "$srcdir" || exit 2
sources='specs/federation specs/keys specs/memory specs/pulse'
baseline=unproved_slow.txt
. tests/specs/proofs.inc
