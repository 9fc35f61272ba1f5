# RUN
# CHECKS: 1
# WAITS
# SLOW
# NEEDS: enr:node namespaces ip nft dolc vde_switch wirefilter
# Tests the actions CorruptChunk and ForkLog on real processes.
set -u
TMPDIR=$scratch ENR_SPECS=$srcdir/specs ENR_INCLUDE=$srcdir/runtime \
    timeout 400 enr chaos --real "$srcdir/tests/runtime/enr/chaos/damage.dol" &&
    echo "ok the nodes recover"
