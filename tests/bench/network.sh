#!/bin/sh
# Measures how fast enr simulates a network, and how much memory its nodes need.
# usage: network.sh BUILDDIR SRCDIR
set -eu
measure() { # name, arguments of enr dev sim
    name=$1
    shift
    printf '%-34s ' "$name"
    "$build/enr" dev sim --quiet --cost "$@" 2>&1 >/dev/null
}
build=$1
measure "24 nodes, ten hours" --seconds 36000
printf '%-34s ' "the tenth of these hours"
"$build/tests/bench/ageing"
measure "24 nodes, one writer, an hour" --seconds 3600 --no-consensus
measure "1,000 nodes, 2 minutes" --nodes 1000 --seconds 120
