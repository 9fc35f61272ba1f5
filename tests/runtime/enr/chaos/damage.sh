# RUN
# CHECKS: 1
# SLOW
# NEEDS: enr:spirits dolc
# Tests the actions CorruptChunk and ForkLog on simulated machines.
set -u
ENR_SPECS=$srcdir/specs ENR_INCLUDE=$srcdir/runtime \
    enr dev chaos --seed 1 "$srcdir/tests/runtime/enr/chaos/damage.dol" && echo "ok the nodes recover"
