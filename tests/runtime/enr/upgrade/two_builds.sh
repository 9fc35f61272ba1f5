# RUN
# CHECKS: 4
# SLOW
# NEEDS: enr:node
# Upgrades real nodes to a second build of enr, which has the changes of next_format.py. Set
# $ENR_NEXT to such a build to skip the compilation.
set -u
export PYTHONPATH=harness:runtime/enr
if [ -z "${ENR_NEXT:-}" ]; then
    copy=$scratch/sources
    mkdir "$copy" &&
        (cd "$srcdir" && cp -pR Makefile.am Makefile.in aclocal.m4 config.h.in configure \
            configure.ac ./*.pc.in build-aux compiler docs editors include m4 runtime specs stdlib \
            tests "$copy") &&
        chmod -R u+w "$copy" && python3 -B runtime/enr/upgrade/next_format.py "$copy" &&
        (cd "$copy" && unset MAKEFLAGS && ./configure --disable-shared CFLAGS=-O0 && make -j2 enr) \
            >"$scratch/build.log" 2>&1 || {
        tail -n 30 "$scratch/build.log"
        echo "not ok the second version builds"
        exit 1
    }
    ENR_NEXT=$copy/enr
fi
ENR_NEXT=$ENR_NEXT ENR_NEXT_HAS_CHANGES=1 python3 -B runtime/enr/upgrade/rolling.py
