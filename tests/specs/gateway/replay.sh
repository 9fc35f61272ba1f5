# RUN
# CHECKS: 5
# Recorded decisions of a gateway are made again: by its own rules, which must decide the same, and by
# the example of docs/enr/how-to/models.md. The record is written by hand.
set -u
export ENR_SPECS="$srcdir/specs" ENR_INCLUDE="$srcdir/runtime"
record=$srcdir/tests/specs/gateway/record.jsonl
verdict() { # name, whether it is so
    if [ "$2" = 0 ]; then echo "ok $1"; else echo "not ok $1"; cat "$scratch/out"; fi
}
enr dev route --replay "$record" >"$scratch/out" 2>&1 && grep -q '^0 of 3 decisions' "$scratch/out"
verdict "the same inputs yield the same decisions" $?
sed 's/"ModelLoaded"/"LowestLoad"/' "$record" >"$scratch/forged"
enr dev route --replay "$scratch/forged" >"$scratch/out" 2>&1
[ $? = 1 ] && grep -q '^1 of 3 decisions' "$scratch/out"
verdict "another reason than the true one is noticed" $?
enr dev route --replay "$record" --with "$srcdir/docs/examples/routing/thrifty.dol" >"$scratch/out" 2>&1 &&
    diff - "$scratch/out" <<'O'
line 3: cloud is the fallback, because no preferred provider is available.
  now: No provider of llama3 is healthy.
provider                          recorded         now
studio                                   1           1
cloud                                    2           1
(none)                                   0           1
1 of 3 decisions are different.
O
verdict "a rule of one's own decides otherwise" $?
echo '{"input": 5}' >"$scratch/broken"
enr dev route --replay "$scratch/broken" >"$scratch/out" 2>&1
[ $? = 2 ] && grep -q "broken:1: column 11: expected '{'" "$scratch/out"
verdict "a broken record is refused with its line" $?
echo 'module other' >"$scratch/other.dol"
enr dev route --replay "$record" --with "$scratch/other.dol" >"$scratch/out" 2>&1
[ $? = 2 ] && grep -q "does not contain 'fun rule(input: RoutingInput) -> Decision'" "$scratch/out"
verdict "a file without a rule is refused" $?
