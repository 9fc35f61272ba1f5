# RUN
# CHECKS: 1
# NEEDS: python3
# Every .dol file of the tree must be formatted. unformatted.txt lists the exceptions.
. "$(dirname "$0")/check.inc"
python3 "$tidy/format.py"
