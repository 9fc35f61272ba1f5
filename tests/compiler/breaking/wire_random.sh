# RUN
# CHECKS: 2
# LONG
# NEEDS: python3
# After a random edit for which `dolc breaking` reports no broken direction, the documents of one
# version must be valid in the other.
python3 "$srcdir/tests/compiler/breaking/wire_random.py" dolc "$scratch" 1 300
