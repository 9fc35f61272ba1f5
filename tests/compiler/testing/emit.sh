# RUN
# CHECKS: 4
# BUILD: optimized
# NEEDS: clang
# The C code from --emit must agree with `dolc test`: written tests run under cmocka, and pure
# functions under libFuzzer.
set -u
cd "$scratch" || exit 2
[ -f "$builddir/.libs/libdol.a" ] || { echo "no static libdol"; exit 77; }
echo '#include <stdarg.h>
#include <stddef.h>
#include <stdint.h>
#include <setjmp.h>
#include <cmocka.h>
int main(void) { return 0; }' >cmocka.c
${CC:-cc} cmocka.c -o cmocka -lcmocka 2>/dev/null || { echo "no cmocka"; exit 77; }

# Remove the false law, because it is a compile error.
sed '/law wrong/,/^    }/d' "$srcdir/tests/compiler/testing/written.dol" >written.dol
build() { # FOLDER COMPILER OPTION...
    folder=$1
    shift
    "$@" -std=c11 -w -I"$folder" -I"$srcdir/runtime" -o "$folder/program" "$folder"/*.c \
        "$builddir/.libs/libdol.a" -lm $libs
}
dolc test --emit cmocka -o unit written.dol || echo "not ok --emit cmocka"
libs=-lcmocka
build unit ${CC:-cc} && CMOCKA_MESSAGE_OUTPUT=TAP unit/program 2>/dev/null |
    sed -n 's/^\(not ok\|ok\) [0-9]* - /\1 /p' >compiled
dolc test --written --format tap written.dol |
    sed -n '/SKIP/d; /law /d; s/^\(not ok\|ok\) [0-9]* - /\1 /p' >evaluated
[ "$(wc -l <compiled)" -eq 9 ] && diff evaluated compiled && echo "ok cmocka gives the same" ||
    echo "not ok cmocka gives the same"

cat >host.dol <<'END'
module host @ 0.1.0
extern fun roll() -> UInt64
#[host("roll=6")]
test "uses the saved result" { assert(roll() == 6) }
END
dolc test --emit cmocka -o host host.dol && build host ${CC:-cc} && host/program >out 2>&1 &&
    grep -q 'SKIPPED' out && echo "ok cmocka skips a test with host results" ||
    echo "not ok cmocka skips a test with host results: $(cat out)"

cat >callee.dol <<'END'
module callee
fun check(n: UInt64) { assert(n > 0) }
#[fails]
test "zero is refused" { when check(0) }
#[fails("assertion failed")]
test "with this text" { when check(0) }
END
dolc test --emit cmocka -o callee callee.dol && build callee ${CC:-cc} && callee/program >out 2>&1 &&
    echo "ok cmocka expects an assertion in a callee" ||
    echo "not ok cmocka expects an assertion in a callee: $(cat out)"

dolc test --emit libfuzzer -o fuzz "$srcdir/tests/compiler/testing/generated.dol" || echo "not ok --emit libfuzzer"
libs=
[ -z "${DOLC_TEST_BASIC:-}" ] || { skipping "left to .ci/run"; exit 77; }
build fuzz clang -fsanitize=fuzzer 2>/dev/null || { echo "no libFuzzer"; exit 77; }
fuzz/program -seed=1 -runs=1000000 >out 2>&1
grep -q '^{"trap":{"kind":' out && echo "ok libFuzzer finds a fault" ||
    echo "not ok libFuzzer finds a fault: $(tail -n 5 out)"
