# RUN
# CHECKS: 2
# LONG
# NEEDS: enr:spirits
# The shipped daemon on simulated machines. household_faults.py shows that the scenario can fail.
set -u
for run in 1 2; do
    enr chaos household --seed 1 >"$scratch/$run" 2>&1 &
done
wait
grep -q '^passed' "$scratch/1" || { sed 's/^/# /' "$scratch/1" && printf 'not '; }
echo "ok the household loses nothing"
diff "$scratch/1" "$scratch/2" >&2 || printf 'not '
echo "ok a run is reproducible from its seed"
