# RUN
# WAITS
# SLOW
# NEEDS: enr:node namespaces ip nft dolc vde_switch wirefilter
# Tests suspend, boots with wrong clocks and a power cut on real processes.
set -u
[ -z "${DOLC_TEST_SANITIZED:-}" ] || { echo "libfaketime does not work with sanitizers"; exit 77; }
TMPDIR=$scratch ENR_SPECS=$srcdir/specs ENR_INCLUDE=$srcdir/runtime \
    timeout 200 enr chaos --real "$srcdir/tests/runtime/enr/chaos/clocks.dol"
