# RUN
# CHECKS: 1
# WAITS: it tests the chaos runner for real processes and namespaces
# SLOW
# BUILD: optimized
# NEEDS: enr:node namespaces ip nft dolc vde_switch wirefilter
# Tests a corrupt log, one-way partitions, a link failure and clock jumps on real processes.
# tests/runtime/enr/sim/enr.sh simulates the same scenario.
set -u
TMPDIR=$scratch ENR_SPECS=$srcdir/specs ENR_INCLUDE=$srcdir/runtime \
    timeout 200 enr dev chaos --real "$srcdir/docs/examples/chaos/returns.dol" &&
    echo "ok the nodes recover"
