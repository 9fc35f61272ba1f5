# RUN
# CHECKS: 18
# With 30 times as large a state, a call takes at most five times as many steps, in the evaluator
# and in WebAssembly.
set -u
BENCH_SIZES="1000 30000" BENCH_CALLS=300 sh "$srcdir/tests/bench/growth.sh" "$builddir" "$srcdir" \
    >"$scratch/table" || exit 1
awk '/^[^ ].* 30000$/ { target = $1 }
     /x\*?$/ { print (/\*$/ ? "not ok" : "ok"), target ":", $0; rows++ }
     /^WebAssembly: skipped/
     END { if (!rows) print "not ok the table has rows" }' "$scratch/table"
