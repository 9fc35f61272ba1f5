# RUN
# CHECKS: 2
# NEEDS: python3 z3
# What 200 edits of constraints do to data is what trying all values says, and each that loses some
# shows one.
here="$srcdir/tests/compiler/breaking"
dolc breaking "$here/before/edits.dol" "$here/edits.dol" --ignore old-readers \
    --format json >"$scratch/answer"
python3 "$here/edits.py" compare "$here/edits.dol" "$scratch/answer" >"$scratch/told" &&
    echo "ok edits of constraints" || { cat "$scratch/told"; echo "not ok edits of constraints"; }

# Undoing such an edit relaxes the constraint, which old readers then still enforce.
dolc breaking "$here/edits.dol" "$here/before/edits.dol" --ignore old-writers \
    --format json >"$scratch/answer"
python3 "$here/edits.py" compare "$here/edits.dol" "$scratch/answer" >"$scratch/told" &&
    echo "ok edits undone" || { cat "$scratch/told"; echo "not ok edits undone"; }
