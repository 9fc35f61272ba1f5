# RUN
# CHECKS: 3
# LONG
# NEEDS: enr:consensus
# One day of the household scenario. household_campaign.sh runs many more.
set -u
verdict() { # NAME STATUS
    if [ "$2" = 0 ]; then echo "ok $1"; else tail -n 30 "$scratch/out" | sed 's/^/# /'; echo "not ok $1"; fi
}
enr dev sim --household --nodes 7 >"$scratch/out" 2>&1
[ $? = 2 ] && grep -q 'accepts only' "$scratch/out"
verdict "--household rejects options that it would ignore" $?
enr dev sim --days 1 >"$scratch/out" 2>&1
[ $? = 2 ]
verdict "--days requires --household" $?
enr dev sim --household --days 1 >"$scratch/out" 2>&1 && grep -q '^result  *passed' "$scratch/out" &&
    ! grep '^faults\|^payments' "$scratch/out" | grep -q ' 0 '
verdict "a day passes, with every kind of fault" $?
