# RUN
# CHECKS: 1
# WAITS: it tests the chaos runner for real processes and namespaces
# SLOW
# BUILD: optimized
# NEEDS: enr:node namespaces ip nft dolc vde_switch wirefilter
# Tests suspend, boots with wrong clocks and a power cut on real processes.
set -u
TMPDIR=$scratch ENR_SPECS=$srcdir/specs ENR_INCLUDE=$srcdir/runtime \
    timeout 200 enr dev chaos --real "$srcdir/tests/runtime/enr/chaos/clocks.dol" &&
    echo "ok the nodes recover"
