# RUN
# CHECKS: 1
# NEEDS: python3 z3
# The verdicts on properties of updated maps (sums, counts and keys) must agree with an exhaustive
# test of all small maps (maps.py).
corpus="$srcdir/tests/compiler/prove/maps.dol"
cd "$scratch" || exit 2
dolc prove --all "$corpus" >maps 2>/dev/null
python3 "$srcdir/tests/compiler/prove/maps.py" compare "$corpus" maps >told && echo "ok maps" ||
    { cat told; echo "not ok maps"; }
