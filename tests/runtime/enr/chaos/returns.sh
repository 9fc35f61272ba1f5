# RUN
# WAITS
# SLOW
# NEEDS: ip nft dolc vde_switch wirefilter
# A damaged log, one-way cuts, a lost link and clocks that jump, on real processes. tests/runtime/enr/sim/enr.sh
# simulates the same scenario.
set -u
enr up --help >/dev/null 2>&1 || { echo "enr node is not in this build"; exit 77; }
[ -z "${DOLC_TEST_SANITIZED:-}" ] || { echo "libfaketime does not work with sanitizers"; exit 77; }
ip netns add "r$$" 2>/dev/null || { echo "no right to make network namespaces"; exit 77; }
ip netns del "r$$"
TMPDIR=$scratch ENR_SPECS=$srcdir/specs ENR_INCLUDE=$srcdir/runtime \
    timeout 200 enr chaos --real "$srcdir/docs/examples/chaos/returns.dol"
