# RUN
# CHECKS: 1
# BUILD: optimized
# NEEDS: python3
# enr must use every module of specs/.
. "$(dirname "$0")/check.inc"
python3 "$tidy/shipped.py"
