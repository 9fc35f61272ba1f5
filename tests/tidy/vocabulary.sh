# RUN
# CHECKS: 1
# BUILD: optimized
# NEEDS: python3
# The network uses the standard terms of its field; see vocabulary.py.
. "$(dirname "$0")/check.inc"
python3 "$tidy/vocabulary.py"
