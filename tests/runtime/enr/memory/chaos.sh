# RUN
# CHECKS: 1
# WAITS
# SLOW
# NEEDS: namespaces enr:gateway ip nft dolc vde_switch wirefilter
# Five processes add and delete notes under the faults of faults.dol.
set -u
export TMPDIR="$scratch" ENR_SPECS="$srcdir/specs" ENR_INCLUDE="$srcdir/runtime"
timeout 400 enr chaos --real --nodes 5 --notes runtime/enr/memory/faults.dol >"$scratch/out" 2>&1 &&
    grep -q 'notes: [1-9][0-9]* added, [1-9][0-9]* deleted' "$scratch/out" || printf 'not '
echo "ok notes stay in causal order, converge and are erased"
sed 's/^/# /' "$scratch/out"
