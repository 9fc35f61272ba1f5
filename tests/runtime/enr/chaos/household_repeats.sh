# RUN
# CHECKS: 1
# SLOW
# NEEDS: enr:spirits
set -u
for run in 1 2; do
    enr dev chaos household --seed 1 >"$scratch/$run" 2>&1 &
done
wait
grep -q '^passed' "$scratch/1" && diff "$scratch/1" "$scratch/2" >&2 || printf 'not '
echo "ok a run with power cuts is reproducible from its seed"
