# RUN
# CHECKS: 2
# BUILD: optimized
# NEEDS: python3
# Every field of a structure must be read, and every function must be called. uncalled.txt lists the
# exceptions.
. "$(dirname "$0")/check.inc"
python3 "$tidy/unused.py"
