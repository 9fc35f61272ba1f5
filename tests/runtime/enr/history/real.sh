# RUN
# CHECKS: 3
# SLOW
# DOWNLOADS
# WAITS: it tests the chaos runner for real processes and namespaces
# NEEDS: enr:node namespaces go ip nft dolc vde_switch wirefilter
# Porcupine checks a history of six processes in two regions, under the faults of faults.dol.
. runtime/enr/history/checker.inc
export TMPDIR="$scratch" ENR_SPECS="$srcdir/specs" ENR_INCLUDE="$srcdir/runtime"

timeout 300 enr dev chaos --real --nodes 6 --regions 2 --history "$scratch/history" \
    runtime/enr/history/faults.dol >"$scratch/verdicts" 2>&1
verdict "every fault has an effect, and the nodes recover" $?
is_linearizable "$scratch/history"
verdict "both regions are linearizable" $?
cat "$scratch/verdicts"

# The control does not depend on replication lag. While the old nexuses are partitioned, the other
# nodes keep paying, and the stale reads on the old nexuses cannot include those payments.
is_illegal 2 "$scratch/history" -source replica
verdict "neither region is linearizable with stale reads" $?
