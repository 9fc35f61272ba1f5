# RUN
# SLOW
# NEEDS: enr:consensus
# The household scenario fails if known faults are put back into the specifications.
set -u
python3 -B "$srcdir/tests/runtime/enr/sim/household_control.py" --source "$srcdir" \
    --build "$builddir" --work "$scratch/work"
