# RUN
# CHECKS: 1
# NEEDS: python3
# The prover proves nothing false about patterns.
python3 "$srcdir/tests/compiler/regex/proofs.py" "$scratch" 150 ||
    echo "not ok proofs.py ended early"
