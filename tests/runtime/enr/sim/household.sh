# RUN
# LONG
# One day of the household scenario. household_campaign.sh runs 190 days.
set -u
verdict() { # NAME STATUS
    if [ "$2" = 0 ]; then echo "ok $1"; else tail -n 30 "$scratch/out" | sed 's/^/# /'; echo "not ok $1"; fi
}
enr sim --household --nodes 7 >"$scratch/out" 2>&1
[ $? = 2 ] && grep -q 'accepts only' "$scratch/out"
verdict "--household rejects options that it would ignore" $?
enr sim --days 1 >"$scratch/out" 2>&1
[ $? = 2 ]
verdict "--days requires --household" $?
if ! grep -q '^ENGINE_LIBS = .' "$builddir/Makefile"; then
    echo "ok a day # SKIP no consensus engine"
elif [ -n "${DOLC_TEST_SANITIZED:-}" ]; then
    echo "ok a day # SKIP too slow with sanitizers; clocks.c covers the same faults"
else
    enr sim --household --days 1 >"$scratch/out" 2>&1 && grep -q '^result  *passed' "$scratch/out" &&
        ! grep '^faults\|^payments' "$scratch/out" | grep -q ' 0 '
    verdict "a day passes, with every kind of fault" $?
fi
