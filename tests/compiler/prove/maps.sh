# RUN
# NEEDS: python3 z3
# What dolc says of claims about maps that change, their sums, counts and keys, is what trying all small
# maps says (maps.py).
corpus="$srcdir/tests/compiler/prove/maps.dol"
cd "$scratch" || exit 2
dolc prove --all "$corpus" >maps 2>/dev/null
python3 "$srcdir/tests/compiler/prove/maps.py" compare "$corpus" maps >told && echo "ok maps" ||
    { cat told; echo "not ok maps"; }
