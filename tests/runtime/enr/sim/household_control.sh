# RUN
# SLOW
# The household scenario fails if known faults are put back into the specifications.
set -u
grep -q '^ENGINE_LIBS = .' "$builddir/Makefile" || { echo "no consensus engine"; exit 77; }
python3 -B "$srcdir/tests/runtime/enr/sim/household_control.py" --source "$srcdir" \
    --build "$builddir" --work "$scratch/work"
