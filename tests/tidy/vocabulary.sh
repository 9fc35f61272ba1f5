# RUN
# BUILD: optimized
# NEEDS: python3
# The network uses the standard terms of its field; see vocabulary.py.
python3 "$srcdir/tests/tidy/vocabulary.py" "$srcdir"
