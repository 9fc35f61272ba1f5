# Compiles simulations written in DOL and checks their statistics. The test sets $files to the
# arguments of dolc, and $runs to the number of runs.
. "$srcdir/tests/harness/values.sh"
seed=${SEED:-1}
optimize=-O2

# compute EXPRESSION...: writes one value per line to $scratch/compiled
compute() {
    for expression in "$@"; do
        shift
        set -- "$@" -e "$expression"
    done
    compile_values "$@" || { echo "not ok the simulation builds"; exit 1; }
}

# holds NAME LINE CONDITION: checks an awk condition on the numbers $1, $2, … of that output line
holds() {
    line=$(sed -n "$2p" "$scratch/compiled")
    if echo "$line" | tr -c '0-9.\n' ' ' | awk -v runs="$runs" "{ exit !($3) }"; then
        echo "ok $1"
    else
        echo "not ok $1 (seed $seed): $line"
    fi
}
