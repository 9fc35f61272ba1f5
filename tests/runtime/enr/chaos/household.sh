# RUN
# CHECKS: 2
# LONG
# NEEDS: enr:spirits dolc
# The shipped daemon on simulated machines. household_faults.py shows that the scenario can fail.
set -u
enr dev chaos household --seed 1 >"$scratch/out" 2>&1 || { sed 's/^/# /' "$scratch/out" && printf 'not '; }
echo "ok the household loses nothing"

# Runs can still diverge after a power cut; see docs/enr/design/architecture.md.
export ENR_SPECS="$srcdir/specs" ENR_INCLUDE="$srcdir/runtime"
for run in 1 2; do
    enr dev chaos "$srcdir/tests/runtime/enr/chaos/slow_disks.dol" --seed 1 >"$scratch/$run" 2>&1
done
grep -q '^passed' "$scratch/1" && diff "$scratch/1" "$scratch/2" >&2 || printf 'not '
echo "ok a run without a power cut is reproducible from its seed"
