# RUN
# CHECKS: 8
# LONG
# 30 systems with one bug each (lost update, double spend, stale lock, missing check). Every seed
# must find all bugs, and each saved test must fail until its bug is fixed. Fixed systems must pass.
set -u
cd "$scratch" || exit 2
source=$srcdir/tests/compiler/testing/planted.dol
mend() { sed 's|^\( *\).* // mend: \(.*\)$|\1\2|' "$1"; }
mend "$source" >mended.dol

for seed in 1 2 3; do
    dolc test --seed $seed "$source" >out 2>err
    [ "$(cat out)" = "0 passed, 30 failed, 0 not run" ] && echo "ok all are found with seed $seed" ||
        echo "not ok seed $seed: $(cat out)"
    dolc test --seed $seed mended.dol >out 2>err
    [ "$(tail -n 1 out)" = "30 passed, 0 failed, 0 not run" ] && echo "ok none is left with seed $seed" ||
        echo "not ok mended, seed $seed: $(cat out err)"
done

cp "$source" planted.dol
dolc test --save planted.dol >out 2>err
dolc test --written planted.dol >out 2>err
[ "$(cat out)" = "0 passed, 30 failed, 0 not run" ] && echo "ok each leaves a test that fails" ||
    echo "not ok saved tests: $(cat out)"
mend planted.dol >again.dol
dolc test --written again.dol >out 2>err
[ "$(cat out)" = "30 passed, 0 failed, 0 not run" ] && echo "ok and passes when the fault is mended" ||
    echo "not ok saved tests of mended systems: $(cat out err)"
