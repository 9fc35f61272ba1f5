# RUN
# WAITS
# NEEDS: ip nft dolc vde_switch wirefilter
# All faults that a scenario can have, on real processes. The judge is the same as in the simulator.
set -u
enr up --help >/dev/null 2>&1 || { echo "enr node is not in this build"; exit 77; }
ip netns add "c$$" 2>/dev/null || { echo "no right to make network namespaces"; exit 77; }
ip netns del "c$$"
TMPDIR=$scratch ENR_SPECS=$srcdir/specs ENR_INCLUDE=$srcdir/runtime
export TMPDIR ENR_SPECS ENR_INCLUDE
timeout 300 enr chaos --real runtime/enr/chaos/faults.dol >"$scratch/out" 2>&1
if [ $? = 0 ] && [ "$(grep -c '^passed' "$scratch/out")" = 2 ] &&
    grep -q 'is no longer cut off' "$scratch/out" && grep -q 'is no longer late' "$scratch/out"; then
    echo "ok faults of real processes"
else
    echo "not ok faults of real processes"
    cat "$scratch/out"
fi
