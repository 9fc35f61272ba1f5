# RUN
# CHECKS: 1
# The example that .ci/demo shows: dolc must find its bug, and no other once that bug is fixed.
set -u
example=$srcdir/docs/examples/overpaid/order.dol
dolc test "$example" >"$scratch/out" 2>&1
code=$?
cat "$scratch/out"
[ "$code" -eq 1 ] && grep -q 'error\[E0882\]' "$scratch/out" || exit 1
grep -q never_overpaid "$scratch/out" || exit 1
sed 's/amount > order.price/& - order.paid/' "$example" >"$scratch/order.dol"
dolc test "$scratch/order.dol" &&
    echo "ok the bug is found, and the correction passes"
