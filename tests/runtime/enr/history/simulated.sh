# RUN
# CHECKS: 13
# LONG
# NEEDS: enr:consensus go
# Porcupine checks simulated histories of two regions. Edited histories test the checker itself.
. runtime/enr/history/checker.inc

for seed in $(seq "${SEEDS:-2}"); do
    enr dev sim --nodes 9 --regions 2 --seconds 70 --seed "$seed" --loss 2 --history "$scratch/history" \
        --partition nexus@5+12 --pause nexus@20+6 --kill nexus@30+5 --partition-in nexus@38+7 \
        --partition 40%@48+8 --kill 100%@60+2 >"$scratch/verdicts" 2>&1 &&
        is_linearizable "$scratch/history"
    verdict "seed $seed: both regions are linearizable" $?
    "$scratch/checker" -source replica "$scratch/history" >"$scratch/verdicts" 2>&1
    [ $? = 1 ]
    verdict "seed $seed: stale reads are not" $?
done

# Writes a history in which the nodes a and b are in region 0, and c is in region 1.
example() { # EVENT...
    printf '{"event":"node","node":"%s","region":%d,"balance":1000}\n' a 0 b 0 c 1
    printf '%s\n' "$@"
} >"$scratch/example"

pay() { # PAYEE STATUS
    echo "{\"event\":\"pay\",\"id\":1,\"node\":\"a\",\"to\":\"$1\",\"amount\":100}"
    [ "$2" = open ] || echo "{\"event\":\"return\",\"id\":1,\"status\":\"$2\"}"
}

see() { # ID REGION BALANCES
    echo "{\"event\":\"read\",\"id\":$1,\"region\":$2}"
    echo "{\"event\":\"return\",\"id\":$1,\"status\":\"ok\",\"source\":\"leader\",\"balances\":{$3}}"
}

rejects() { # NAME EVENT...
    name=$1
    shift
    example "$@"
    is_illegal 1 "$scratch/example"
    verdict "the checker rejects $name" $?
}

old='"a":1000,"b":1000' new='"a":898,"b":1100'
rejects "a stale read" "$(pay b paid)" "$(see 2 0 "$old")"
rejects "a payment that is made twice" "$(pay b paid)" "$(see 2 0 '"a":796,"b":1200')"
rejects "a refused payment with an effect" "$(pay b refused)" "$(see 2 0 "$new")"
rejects "a read that goes backwards" "$(pay b open)" "$(see 2 0 "$new")" "$(see 3 0 "$old")"
rejects "a credit before its payment" "$(see 2 1 '"c":1100')" "$(pay c paid)"
rejects "a transfer that arrives twice" "$(pay c paid)" "$(see 2 1 '"c":1200')"
rejects "a lost transfer" "$(pay c paid)" '{"event":"settled"}' "$(see 2 1 '"c":1000')"
example "$(pay c paid)" "$(see 2 1 '"c":1000')" "$(see 3 1 '"c":1100')"
"$scratch/checker" "$scratch/example" >"$scratch/verdicts"
verdict "the checker accepts a transfer that arrives later" $?

# No subset of these open payments explains the read, and there are too many subsets to try.
example "$(for id in $(seq 2 50); do pay b open | sed "s/\"id\":1/\"id\":$id/"; done)" \
    "$(see 1 0 '"a":1,"b":1')"
"$scratch/checker" -timeout 100ms "$scratch/example" >"$scratch/verdicts" 2>&1
[ $? = 2 ] && grep -q 'timed out' "$scratch/verdicts"
verdict "a search that times out is an error" $?
