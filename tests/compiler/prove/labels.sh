# RUN
# CHECKS: 4
# SLOW
# NEEDS: python3
# Checks the expected verdicts in the corpus by testing each property on all arguments.
for corpus in linear products; do
    python3 "$srcdir/tests/compiler/prove/judge.py" label "$srcdir/tests/compiler/prove/$corpus.dol" &&
        echo "ok labels of $corpus" || echo "not ok labels of $corpus"
done
python3 "$srcdir/tests/compiler/breaking/edits.py" label "$srcdir/tests/compiler/breaking/before/edits.dol" \
    "$srcdir/tests/compiler/breaking/edits.dol" && echo "ok labels of edits" || echo "not ok labels of edits"
python3 "$srcdir/tests/compiler/prove/maps.py" label "$srcdir/tests/compiler/prove/maps.dol" &&
    echo "ok labels of maps" || echo "not ok labels of maps"
