#!/bin/sh
# Measures the gateway's CPU time, latency and memory beside nginx, on one node and across the mesh.
# usage: gateway_cost.sh BUILDDIR SRCDIR [bodies] [streams] [memory] [unequal]
set -eu
build=$(cd "$1" && pwd) src=$(cd "$2" && pwd)
shift 2
PATH=$PATH:/usr/sbin
echo "the cost of the gateway:"
command -v nginx >/dev/null || { echo "  skipped, no nginx"; exit 0; }
"$build/enr" run --help >/dev/null 2>&1 || { echo "  skipped, the gateway is not built"; exit 0; }
ENR=$build/enr PYTHONPATH=$src/tests/harness:$src/tests/runtime/enr \
    python3 -B "$src/tests/bench/gateway_cost.py" "$@"
