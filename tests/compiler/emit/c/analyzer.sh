# RUN
# CHECKS: 52
# SLOW
# NEEDS: gcc
# gcc -fanalyzer must report nothing new for the runtime and for the C generated from ENR's accounts, the standard
# library and every construct of HIR. (At -O2, gcc 12 wrongly reports results of calls as
# uninitialised in long chains of inlined calls.)
set -u
dolc compile -I "$srcdir/specs" "$srcdir/specs/enr/accounts.dol" --target c -o "$scratch/enr" || exit 1
dolc compile "$srcdir/tests/compiler/emit/c/kitchen.hir" --target c -o "$scratch/kitchen" || exit 1
# These findings were reviewed. Their paths cannot occur, for reasons that the analyzer does not see:
# no state has the size 0, dol_walk never returns NULL, and no tree is built from an empty list.
reviewed="/context.c:.* use of NULL .*backup.* where
/map.c:.* use of NULL where non-null
/tree.c:.* dereference of NULL .*root"
analyze() { # name, options and files...
    name=$1
    shift
    if gcc -std=c11 -g -fanalyzer -Wall -Wextra -I"$srcdir/runtime" -c -o "$scratch/out.o" "$@" \
        >"$scratch/log" 2>&1 && ! grep ': warning: ' "$scratch/log" | grep -v "$reviewed"; then
        echo "ok $name"
    else
        grep ': error: ' "$scratch/log"
        echo "not ok $name"
    fi
}
for file in "$srcdir"/runtime/dol/*.c; do
    analyze "runtime/dol/$(basename "$file")" -O1 "$file"
done
for folder in enr kitchen; do
    for file in $(cd "$scratch/$folder" && find . -name '*.c' | sed 's|^\./||' | sort); do
        analyze "$file" -I"$scratch/$folder" "$scratch/$folder/$file"
    done
done
