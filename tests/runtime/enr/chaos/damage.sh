# RUN
# WAITS
# SLOW
# NEEDS: ip nft dolc vde_switch wirefilter
# Tests the actions CorruptChunk and ForkLog on real processes.
set -u
enr up --help >/dev/null 2>&1 || { echo "enr node is not in this build"; exit 77; }
ip netns add "r$$" 2>/dev/null || { echo "not permitted to create network namespaces"; exit 77; }
ip netns del "r$$"
TMPDIR=$scratch ENR_SPECS=$srcdir/specs ENR_INCLUDE=$srcdir/runtime \
    timeout 400 enr chaos --real "$srcdir/tests/runtime/enr/chaos/damage.dol"
