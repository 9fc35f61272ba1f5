# RUN
# CHECKS: 1
# BUILD: optimized
# NEEDS: nm
library=$builddir/.libs/libenr.so
[ -f "$library" ] || { echo "the build has no shared libraries"; exit 77; }
nm -D --defined-only "$library" >"$scratch/symbols" && [ -s "$scratch/symbols" ] &&
    ! grep -v ' enr_' "$scratch/symbols" || printf 'not '
echo "ok libenr exports only enr_* symbols"
