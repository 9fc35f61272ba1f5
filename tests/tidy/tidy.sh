# RUN
# CHECKS: 16
# BUILD: optimized
# NEEDS: python3
# Checks the rules of style in CONTRIBUTING.md that a program can check.
. "$(dirname "$0")/check.inc"
python3 "$tidy/tidy.py"
