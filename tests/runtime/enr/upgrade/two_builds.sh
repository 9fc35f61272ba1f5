# RUN
# CHECKS: 4
# SLOW
# BUILD: optimized
# NEEDS: enr:node
# Upgrades real nodes to a second build of enr, which has the changes of next_format.py. Set
# $ENR_NEXT to such a build to skip the compilation.
set -u
export PYTHONPATH=harness:runtime/enr

build() ( # directory
    (cd "$srcdir" && cp -pR Makefile.am Makefile.in aclocal.m4 config.h.in configure configure.ac \
        ./*.pc.in build-aux compiler docs editors include m4 runtime specs stdlib tests "$1") &&
        chmod -R u+w "$1" && python3 runtime/enr/upgrade/next_format.py "$1" && cd "$1" &&
        ./configure --disable-shared CFLAGS=-O0 || exit
    # The changes do not affect the compiler or the Rust libraries.
    for file in dolc runtime/enr/base/engines/libengines.a enr-worker; do
        [ ! -f "$builddir/$file" ] || cp "$builddir/$file" "$file"
        set -- "$@" --old-file="$file"
    done
    shift
    make -j2 "$@" enr
)

if [ -z "${ENR_NEXT:-}" ]; then
    copy=$scratch/sources
    mkdir "$copy" && build "$copy" >"$scratch/build.log" 2>&1 || {
        tail -n 30 "$scratch/build.log"
        echo "not ok the second version builds"
        exit 1
    }
    ENR_NEXT=$copy/enr
fi
ENR_NEXT=$ENR_NEXT ENR_NEXT_HAS_CHANGES=1 python3 -B runtime/enr/upgrade/rolling.py
