# RUN
# CHECKS: 7
# An external solver that is missing, crashes, lies or prints garbage must not yield a proof. The
# property is true, but too hard for the built-in solver.
cd "$scratch" || exit 2
cat >square.dol <<'DOL'
module square @ 1.0.0

fun cube(n: Int64) -> Bool
    requires n > 1 and n < 1000
    ensures result
{
    n * n * n != 1001 * n
}
DOL
{ # 800 * 800 = 640000, and so on: some of these numbers are not among the first that are tried
    echo 'module false @ 1.0.0'
    for n in 800 801 802 803 804 805 806 807; do
        sed "1d; s/cube/cube$n/; s/!= 1001 \* n/!= $((n * n)) * n/" square.dol
    done
} >false.dol

solver() { # what it prints
    printf '#!/bin/sh\ncat >/dev/null\n%s\n' "$1" >solver
    chmod +x solver
}
verdict() { # name, exit code, what is said, file
    dolc prove --solver ./solver "${4-square.dol}" >out 2>err
    code=$?
    [ $code -eq "$2" ] && grep -q "$3" err && echo "ok $1" ||
        { cat out err; echo "not ok $1: exit $code"; }
}

rm -f solver
verdict "no solver" 4 "cannot be started"
solver 'kill -9 $$'
verdict "a solver that is killed" 4 "the solver failed"
solver 'echo unsat'
verdict "an answer without an end" 4 "the solver failed"
solver 'echo maybe; echo values; echo done'
verdict "an answer without a meaning" 4 "cannot be parsed"
solver 'echo sat; echo values; echo 5; echo done'
verdict "values that fit nothing" 4 "does not satisfy the query"
solver 'echo unknown; echo values; echo done'
verdict "a solver that gives up" 4 "the solver gave up"
solver 'echo unsat; echo values; echo done'
verdict "a false proof is found by trying" 3 "is wrong" false.dol
