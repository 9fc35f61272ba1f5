# RUN
# CHECKS: 1
# SLOW
# NEEDS: dolc
# Tests the actions FailPath and ChangeAddress in the simulator.
set -u
TMPDIR=$scratch ENR_SPECS=$srcdir/specs ENR_INCLUDE=$srcdir/runtime \
    enr dev chaos --seeds 2 "$srcdir/tests/runtime/enr/chaos/paths.dol" &&
    echo "ok the scenarios pass"
