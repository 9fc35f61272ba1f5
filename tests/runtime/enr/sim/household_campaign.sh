# RUN
# SLOW
# NEEDS: enr:consensus
# The household scenario for 30 days with 3 seeds, and for 2 days with 50 seeds.
set -u
{
    for seed in 101 102 103; do echo "$seed 30"; done
    for seed in $(seq 50); do echo "$seed 2"; done
} | xargs -P "$(nproc)" -L 1 sh -c '
    command="enr sim --household --seed $0 --days $1"
    if out=$($command --quiet 2>&1); then echo "ok $command"; else
        printf "%s\nnot ok %s\n" "$(echo "$out" | sed "s/^/# /")" "$command"
    fi'
