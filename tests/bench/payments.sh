#!/bin/sh
# Measures how many payments a second are confirmed. In the first table, three processes on this
# machine keep the books, and a batch is answered after a majority has synced it: enr, three members
# of etcd, and PostgreSQL with two copies, of which one must have synced. In the second table, one
# process syncs: enr, and SQLite with synchronous=FULL. etcd stores a key for each payment;
# PostgreSQL and SQLite change the accounts.
#   BENCH_SECONDS=5 BENCH_CONNECTIONS=4
# usage: payments.sh BUILDDIR SRCDIR
set -eu
. "$2/tests/bench/size.inc"
build=$(cd "$1" && pwd) src=$(cd "$2" && pwd)
connections=${BENCH_CONNECTIONS:-4}
"$build/enr" dev up --help >/dev/null 2>&1 || { echo "payments: skipped, enr node is not built"; exit 0; }
work=$(mktemp -d "${TMPDIR:-/tmp}/dolc-bench.XXXXXX")
trap 'rm -rf "$work"' EXIT
export TMPDIR="$work" BENCH_SECONDS="${BENCH_SECONDS:-$(pick 5 1)}"
measure() {
    python3 "$src/tests/bench/payments.py" "$@"
}

echo "payments a second, $connections requests at a time; median and 99 % of the answers:"
measure enr "$build/enr" 3 100 "$connections"
measure enr "$build/enr" 3 1 64 follower
if command -v etcd >/dev/null; then
    mkdir "$work/etcd"
    measure etcd "$work/etcd" 100 "$connections"
else
    echo "  etcd: skipped, it is not installed (etcd-server)"
fi
bin=$(ls -d /usr/lib/postgresql/*/bin 2>/dev/null | tail -n 1)
if [ -n "$bin" ]; then
    mkdir "$work/postgresql"
    chmod 755 "$work"
    [ "$(id -u)" != 0 ] || chown postgres "$work/postgresql"
    measure postgresql "$work/postgresql" "$bin" 100 "$connections"
else
    echo "  PostgreSQL: skipped, it is not installed (postgresql)"
fi
echo "one process:"
measure enr "$build/enr" 1 1000 "$connections"
measure sqlite "$work" 1000
