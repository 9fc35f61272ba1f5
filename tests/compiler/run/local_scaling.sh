# RUN
# CHECKS: 44
# SLOW
# With 50 times as large a state, a call from DOL on a local system takes at most five times as many
# instructions or steps, on every target. `make bench` measures the same at a million entries.
set -u
BENCH_SIZES="1000 50000" BENCH_CALLS=300 sh "$srcdir/tests/bench/local.sh" "$builddir" "$srcdir" \
    >"$scratch/table" || exit 1
awk '/growth$/ { target = $1 }
     /x\*?$/ { print (/\*$/ ? "not ok" : "ok"), target, $0; rows++ }
     /^skip/
     END { if (!rows) print "not ok the table has rows" }' "$scratch/table"
