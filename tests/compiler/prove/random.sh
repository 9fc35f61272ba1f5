# RUN
# CHECKS: 1
# SLOW
# NEEDS: python3
# Every proved property of a random program must survive random calls. `--trials` makes the calls,
# and prints "please report" if one of them traps.
cd "$scratch" || exit 2
smith="$srcdir/tests/compiler/smith"
python3 "$smith/smith.py" --build "$builddir" --work work --seed 5 --count 60 --print >all 2>/dev/null
awk '/^module /{file = $2 ".dol"} /^\/\/ m[0-9]+\./{next} {print >file}' all
ls m*.dol >/dev/null || echo "not ok there are random programs"
for file in m*.dol; do
    dolc prove --solver '' --trials 300 -I "$smith" "$file" >/dev/null 2>err
    code=$?
    grep -q 'please report' err && { cat err; echo "not ok $file"; }
    [ $code -le 5 ] || echo "not ok $file ends with $code"
done
echo "ok random programs"
