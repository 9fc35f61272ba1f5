#!/bin/sh
# Measures payments per second on one core. Each payment makes a reservation and consumes it. The
# ledger of specs/enr with its laws is compared with SQLite in memory, which needs libsqlite3-dev,
# and with C written by hand. The first row of SQLite has the same rules; the second has numbers as
# keys and checks less (sqlite_ledger.c).
#   BENCH_ACCOUNTS=10000 BENCH_RESERVATIONS=100000 (open ones) BENCH_SECONDS=12
# usage: ledger.sh BUILDDIR SRCDIR
set -eu
. "$2/tests/bench/size.inc"
build=$(cd "$1" && pwd) src=$(cd "$2" && pwd)
here=$src/tests/bench/state
accounts=${BENCH_ACCOUNTS:-$(pick 10000 100)}
reservations=${BENCH_RESERVATIONS:-$(pick 100000 1000)}
work=$(mktemp -d "${TMPDIR:-/tmp}/dolc-bench.XXXXXX")
trap 'rm -rf "$work"' EXIT
if ! echo '#include <sqlite3.h>' | gcc -E - >/dev/null 2>&1; then
    echo "payments in the ledger, beside SQLite: skipped, no sqlite3.h (libsqlite3-dev)"
    exit 0
fi
. "$here/build.inc"
libraries=-lsqlite3
compile ledger.c containers.c hand.c hand_ledger.c books.c sqlite_ledger.c

echo "reserve and consume, pairs a second; $accounts accounts, $reservations open reservations:"
"$work/ledger" "$accounts" "$reservations" "${BENCH_SECONDS:-$(pick 12 1)}"
