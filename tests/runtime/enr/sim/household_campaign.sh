# RUN
# CHECKS: 4
# SLOW
# NEEDS: enr:consensus
# The household scenario for 8 days with one seed, and for 2 days with 3 seeds.
set -u
household() { # seed, days
    if enr dev sim --household --seed "$1" --days "$2" --quiet >"$scratch/out" 2>&1; then
        echo "ok seed $1 for $2 days"
    else
        sed 's/^/# /' "$scratch/out"
        echo "not ok seed $1 for $2 days"
    fi
}
household 101 8
for seed in 1 2 3; do household $seed 2; done
