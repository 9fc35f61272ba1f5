# RUN
# CHECKS: 2
# SLOW
# NEEDS: python3
# Email and Uri agree with an interpreter for the grammars of the RFCs, which comes from PyPI.
if ! python3 -m venv "$scratch/venv" || ! "$scratch/venv/bin/pip" install --quiet abnf==2.2.0; then
    echo "cannot install abnf from PyPI"
    exit 77
fi
"$scratch/venv/bin/python" "$srcdir/tests/stdlib/formats.py" "$scratch" --grammars ||
    echo "not ok formats.py ended early"
