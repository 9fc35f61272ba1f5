# RUN
# SLOW
# The simulator notices faults that are planted in the specifications and in its runtime.
set -u
if grep -q '^ENGINE_LIBS = .' "$builddir/Makefile"; then
    python3 "$srcdir/tests/runtime/enr/sim/faults.py" --source "$srcdir" --build "$builddir" --work "$scratch/work" \
        --jobs 2 >"$scratch/log" && echo "ok planted faults" ||
        { sed 's/^/# /' "$scratch/log"; echo "not ok planted faults"; }
else
    echo "ok planted faults # SKIP no consensus engine"
fi
