# RUN
# CHECKS: 3
# The number of jobs must not affect any result, and no worker may get lost or be left behind.
here=$srcdir/tests/compiler/prove
cd "$scratch" || exit 2
check() { if [ $? = 0 ]; then echo "ok $1"; else echo "not ok $1"; cat log; fi; }

results() { # jobs
    mkdir "$1"
    for option in --all --format=json; do
        XDG_CACHE_HOME=$scratch/$1/cache$option dolc prove --jobs "$1" $option \
            "$here/calls.dol" "$here/laws.dol" "$here/traps/private_callee.dol"
        echo "exit code $?"
    done >"$1/out" 2>"$1/err"
}
results 1
results 5
diff -r 1 5 >log && grep -q ': proved: ' 1/out && find 1 -name '*.proofs' | grep -q .
check "the output, the exit code and the cache do not depend on --jobs"

# The built-in solver cannot prove this, so the worker runs the external one.
cat >cube.dol <<'DOL'
fun cube(n: Int64) -> Bool
    requires n > 1 and n < 1000
    ensures result
{
    n * n * n != 1001 * n
}
DOL
solver() { printf '#!/bin/sh\n%s\n' "$1" >solver && chmod +x solver; }

solver 'kill -KILL $PPID'
dolc prove --jobs 2 --solver ./solver cube.dol >log 2>&1
[ $? = 2 ] && grep -q 'proving `cube.cube` died' log && ! grep -q propert log
check "a dead worker is an error"

# Ctrl-C signals the whole process group. This is the harder case, in which only dolc is signalled.
is_running() { grep -qs '^State:.[^Z]' "/proc/$1/status"; }
mkfifo started
solver 'echo $PPID $$ >started; exec sleep 100'
dolc prove --jobs 2 --solver ./solver cube.dol >log 2>&1 &
pids=$(timeout 60 cat started)
kill $!
wait
for _ in $(seq 100); do is_running "${pids% *}" && sleep 0.1; done
[ -n "$pids" ] && ! is_running "${pids% *}"
check "a worker ends with dolc"
kill "${pids#* }" 2>/dev/null || :
