# RUN
# WAITS
# SLOW
# NEEDS: ip nft dolc vde_switch wirefilter
# Tests suspend, boots with wrong clocks and a power cut on real processes.
set -u
enr up --help >/dev/null 2>&1 || { echo "enr node is not in this build"; exit 77; }
[ -z "${DOLC_TEST_SANITIZED:-}" ] || { echo "libfaketime does not work with sanitizers"; exit 77; }
ip netns add "r$$" 2>/dev/null || { echo "not permitted to create network namespaces"; exit 77; }
ip netns del "r$$"
TMPDIR=$scratch ENR_SPECS=$srcdir/specs ENR_INCLUDE=$srcdir/runtime \
    timeout 200 enr chaos --real "$srcdir/tests/runtime/enr/chaos/clocks.dol"
