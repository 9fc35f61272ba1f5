#!/bin/sh
# Measures the traffic of an idle node and of a join, in simulated networks of 10 and 1,000 nodes.
# usage: traffic.sh BUILDDIR SRCDIR
set -eu
. "$2/tests/bench/size.inc"
"$1/tests/bench/traffic" "$(pick 1000 20)"
