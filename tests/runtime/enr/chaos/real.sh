# RUN
# CHECKS: 1
# SLOW
# WAITS: it tests the chaos runner for real processes and namespaces
# NEEDS: enr:node namespaces ip nft dolc vde_switch wirefilter
# Injects the faults of faults.dol into real processes, with the same checker as in the simulator.
set -u
TMPDIR=$scratch ENR_SPECS=$srcdir/specs ENR_INCLUDE=$srcdir/runtime
export TMPDIR ENR_SPECS ENR_INCLUDE
timeout 300 enr dev chaos --real runtime/enr/chaos/faults.dol >"$scratch/out" 2>&1
if [ $? = 0 ] && [ "$(grep -c '^passed' "$scratch/out")" = 2 ] &&
    grep -q 'is no longer partitioned' "$scratch/out" &&
    grep -q 'no longer delays its responses' "$scratch/out"; then
    echo "ok faults of real processes"
else
    echo "not ok faults of real processes"
    cat "$scratch/out"
fi
