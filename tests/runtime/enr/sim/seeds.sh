# RUN
# SLOW
# NEEDS: gcc clang
# A seed gives the same state twice in one process, and with gcc and clang at -O0 and -O2. The node,
# libdol and the simulator are all recompiled. SEEDS=100 tries fewer than 1,000 seeds.
set -u
count=${SEEDS:-1000}
engine=$builddir/runtime/enr/engines/libengines.a
set -- "$srcdir/tests/runtime/enr/sim/seeds.c" "$builddir/enr.gen/node/node.c" \
    "$srcdir"/runtime/dol/*.c "$srcdir/runtime/enr/common/bytes.c" \
    "$srcdir/runtime/enr/storage/log_store.c" "$srcdir/runtime/enr/storage/wal.c"
for file in "$srcdir"/runtime/enr/core/*.c "$srcdir"/runtime/enr/sim/*.c; do
    case ${file#"$srcdir/runtime/enr/"} in
    sim/group.c | core/restart.c | core/voter.c) ;; # these need the consensus engine
    *) set -- "$@" "$file" ;;
    esac
done
[ -f "$engine" ] &&
    set -- -DSIM_CONSENSUS "$@" "$srcdir/runtime/enr/sim/group.c" \
        "$srcdir/runtime/enr/core/restart.c" "$srcdir/runtime/enr/core/voter.c" "$engine"

for compiler in "gcc -O0" "gcc -O2" "clang -O0" "clang -O2"; do
    if $compiler -std=c11 -D_GNU_SOURCE -w -ffp-contract=off \
        -I"$builddir/enr.gen" -I"$srcdir/runtime" "$@" \
        -lm -lpthread -ldl -o "$scratch/seeds" && "$scratch/seeds" "$count" >"$scratch/states" &&
        { [ -f "$scratch/first" ] || cp "$scratch/states" "$scratch/first"; } &&
        diff "$scratch/first" "$scratch/states"; then
        echo "ok $compiler gives the same states for $count seeds"
    else
        echo "not ok $compiler gives the same states for $count seeds"
    fi
done
[ "$(cut -d' ' -f2 "$scratch/first" | sort -u | wc -l)" -eq "$count" ] &&
    echo "ok other seeds give other states" || echo "not ok other seeds give other states"
