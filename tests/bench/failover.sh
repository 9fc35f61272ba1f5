#!/bin/sh
# Measures how long payments pause when the active one of two WireGuard tunnels fails, and fails if
# that takes a second. It is skipped without root or without the tools.
# usage: failover.sh BUILDDIR SRCDIR
set -u
. "$2/tests/bench/size.inc"
for tool in ip nsenter nft python3 wg wireguard-go tcpdump; do
    command -v $tool >/dev/null || { echo "failover: skipped, no $tool"; exit 0; }
done
scratch=$(mktemp -d)
trap 'rm -rf "$scratch"' EXIT
cd "$2/tests" || exit 2
PATH=$1:$PATH PYTHONPATH=harness:runtime/enr MAX_PAUSE_MS=$(pick 1000 180000) \
    python3 -B runtime/enr/paths/wireguard.py >"$scratch/report"
case $? in
0) sed -n 's/^# /failover between two tunnels: /p' "$scratch/report" ;;
77) echo "failover: skipped, $(tail -n 1 "$scratch/report")" ;;
*) cat "$scratch/report"; exit 1 ;;
esac
