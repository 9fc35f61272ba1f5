# RUN
# CHECKS: 4
# SLOW
# BUILD: optimized
# NEEDS: valgrind
# Unlike the sanitizers, valgrind finds reads of uninitialised memory. It cannot check enr, because
# libdol compares the items of a state bytewise, with their padding, to find those that have changed.
set -u
cd "$srcdir" || exit 2
clean() { # name, command...
    name=$1
    shift
    if valgrind -q --error-exitcode=9 --leak-check=full "$@" >"$scratch/log" 2>&1; then
        echo "ok $name"
    else
        tail -n 40 "$scratch/log" | sed 's/^/# /'
        echo "not ok $name"
    fi
}
clean "dolc fmt" dolc fmt --check specs stdlib
clean "dolc run" dolc run -I specs specs/demo.dol --call demo.report --raw
clean "dolc compile" dolc compile specs --target c -o "$scratch/c"
clean "dolc prove" dolc prove --fresh --jobs 1 docs/examples/shop
