# RUN
# CHECKS: 5
# NEEDS: cc
# A mutation run that has tested nothing must not look like a perfect one.
cd "$scratch" || exit 2
check() { if [ $? = 0 ]; then echo "ok $1"; else echo "not ok $1"; cat log; fi; }
cat >larger.dol <<'DOL'
fun larger(a: UInt64, b: UInt64) -> UInt64 { if a > b { a } else { b } }
test "is weak" { assert(larger(1, 1) == 1) }
DOL

mutate_with() { # a C function that replaces the one of the C library
    printf '#include <errno.h>\n#include <stdlib.h>\n%s\n' "$1" >fault.c
    shift
    cc -w -shared -fPIC -o fault.so fault.c || exit 2
    ASAN_OPTIONS=${ASAN_OPTIONS:-}:verify_asan_link_order=0 LD_PRELOAD=$PWD/fault.so \
        dolc test larger.dol --mutate 5 "$@" >log 2>&1
}

mutate_with 'int fork(void) { errno = EAGAIN; return -1; }'
[ $? = 2 ] && grep -q 'cannot start a process' log && ! grep -q killed log
check "a failed fork is an error"
mutate_with 'int waitpid(int p, int *s, int o) { errno = ECHILD; return -1; }'
[ $? = 2 ] && grep -q 'cannot wait for a process' log && ! grep -q killed log
check "a failed waitpid is an error"
mutate_with 'unsigned alarm(unsigned s) { _Exit(9); }' --at-least 1
[ $? = 1 ] && grep -q 'no mutants were tested' log
check "a process that gives no verdict has tested nothing"

dolc test larger.dol --mutate 5 --change elsewhere/ >log 2>&1 &&
    grep -q 'no mutants were tested' log && ! grep -q % log
check "without mutants there is no percentage"
dolc test larger.dol --mutate 5 --change elsewhere/ --at-least 1 --quiet >log 2>&1
[ $? = 1 ] && grep -q 'no mutants were tested' log
check "without mutants --at-least fails, and says why"
