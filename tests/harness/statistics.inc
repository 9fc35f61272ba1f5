# Compiles simulations written in DOL and checks their statistics. The test sets $files to the
# arguments of dolc, and $runs to the number of runs.
seed=${SEED:-1}

# compile_values -e EXPRESSION...: over $files.
compile_values() {
    # shellcheck disable=SC2086
    dolc compile $files "$@" --target c --with-main -o "$scratch/c" || return 1
    find "$scratch/c" -name '*.c' >"$scratch/sources"
    # shellcheck disable=SC2046
    ${CC:-cc} -std=c11 -w -O2 -ffp-contract=off -I"$scratch/c" -I"$srcdir/runtime" \
        -o "$scratch/program" $(cat "$scratch/sources") "$builddir/.libs/libdol.a" -lm || return 1
    count=$(($# / 2))
    set --
    n=1
    while [ "$n" -le "$count" ]; do
        set -- "$@" "expressions.e$n" '[]'
        n=$((n + 1))
    done
    "$scratch/program" "$@" >"$scratch/compiled"
}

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
