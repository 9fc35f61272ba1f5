# RUN
# NEEDS: python3 z3
# What 200 edits of constraints do to data is what trying all values says, and each that loses some
# shows one.
here="$srcdir/tests/compiler/breaking"
dolc breaking "$here/before/edits.dol" "$here/edits.dol" --format json >"$scratch/answer"
python3 "$here/edits.py" compare "$here/edits.dol" "$scratch/answer" >"$scratch/told" &&
    echo "ok edits of constraints" || { cat "$scratch/told"; echo "not ok edits of constraints"; }
