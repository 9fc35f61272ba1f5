# RUN
# CHECKS: 15
# NEEDS: python3
# The types of the module `formats` agree with the RFCs and with Python.
python3 "$srcdir/tests/stdlib/formats.py" "$scratch" || echo "not ok formats.py ended early"
