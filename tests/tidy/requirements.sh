# RUN
# CHECKS: 1
# BUILD: optimized
# NEEDS: python3
# Each requirement must have one row, which names a test that exists.
. "$(dirname "$0")/check.inc"
python3 "$tidy/requirements.py"
