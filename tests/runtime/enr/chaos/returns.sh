# RUN
# WAITS
# SLOW
# NEEDS: enr:node namespaces ip nft dolc vde_switch wirefilter
# Tests a corrupt log, one-way partitions, a link failure and clock jumps on real processes.
# tests/runtime/enr/sim/enr.sh simulates the same scenario.
set -u
[ -z "${DOLC_TEST_SANITIZED:-}" ] || { echo "libfaketime does not work with sanitizers"; exit 77; }
TMPDIR=$scratch ENR_SPECS=$srcdir/specs ENR_INCLUDE=$srcdir/runtime \
    timeout 200 enr chaos --real "$srcdir/docs/examples/chaos/returns.dol"
