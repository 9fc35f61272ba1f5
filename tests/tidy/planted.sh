# RUN
# CHECKS: 40
# LONG
# BUILD: optimized
# NEEDS: python3 nm ar
# Every style check must report the violations that planted.txt plants for it.
. "$(dirname "$0")/check.inc"
python3 "$tidy/planted.py"
