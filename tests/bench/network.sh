#!/bin/sh
# Measures how fast enr simulates a network, and how much memory its nodes need.
# usage: network.sh BUILDDIR SRCDIR
set -eu
. "$2/tests/bench/size.inc"
measure() { # name, arguments of enr dev sim
    name=$1
    shift
    printf '%-34s ' "$name"
    "$build/enr" dev sim --quiet --cost "$@" 2>&1 >/dev/null
}
build=$1 hour=$(pick 3600 30)
measure "24 nodes, ten hours" --seconds $((10 * hour))
printf '%-34s ' "the tenth of these hours"
"$build/tests/bench/ageing" "$hour"
measure "24 nodes, one writer, an hour" --seconds "$hour" --no-consensus
measure "1,000 nodes, 2 minutes" --nodes "$(pick 1000 30)" --seconds 120
