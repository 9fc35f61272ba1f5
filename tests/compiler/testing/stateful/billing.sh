# RUN
# CHECKS: 21
# LONG
# With default options, `dolc test` must pass the correct billing system and find each of its twenty
# one-line faults.
set -u
cd "$scratch" || exit 2
source=$srcdir/tests/compiler/testing/stateful/billing.dol
lines=$(grep -n '^ *// fault:' "$source" | cut -d: -f1)
[ "$(echo "$lines" | wc -l)" -eq 20 ] || echo "not ok there are not twenty faults"

dolc test "$source" >out 2>err && [ ! -s err ] && echo "ok the correct system passes" ||
    echo "not ok the correct system: $(cat out err)"

for line in $lines; do
    sed "${line}s|// fault: *||; $((line + 1))d" "$source" >billing.dol
    dolc test billing.dol >out 2>err
    [ $? -eq 1 ] && grep -q 'error\[E0883\]' err && echo "ok the fault in line $line is found" ||
        echo "not ok the fault in line $line: $(cat out err)"
done
