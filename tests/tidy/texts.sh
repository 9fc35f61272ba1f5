# RUN
# CHECKS: 1
# BUILD: optimized
# NEEDS: python3
# Every text of a message must be in a golden, so that somebody has read it. unshown.txt lists the
# exceptions.
. "$(dirname "$0")/check.inc"
python3 "$tidy/texts.py"
