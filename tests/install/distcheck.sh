# RUN
# CHECKS: 1
# SLOW
# TIMEOUT: 40 minutes
# BUILD: optimized
# NEEDS: make xz
# The release tarball has every file that the build and the tests need. It builds in a separate
# directory, installs, uninstalls and cleans up after itself. This is the only complete build of
# `make check-all`, so it also stands for a debug build without optimisation.
set -u
cd "$builddir" || exit 2
flags='--enable-werror --enable-debug --disable-shared CFLAGS=-O0'
if XZ_OPT=-0 make -j2 distcheck DISTCHECK_CONFIGURE_FLAGS="$flags" \
    TESTS='compiler/run/skeleton.sh compiler/hir tidy/requirements.sh' >"$scratch/log" 2>&1; then
    echo "ok make distcheck"
else
    grep -vE '^  (AR|CC|CCLD|GEN) ' "$scratch/log" | tail -n 50 | sed 's/^/# /'
    echo "not ok make distcheck"
fi
