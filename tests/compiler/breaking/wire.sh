# RUN
# CHECKS: 70
# LONG
# NEEDS: python3
# What `dolc breaking` says about old writers and old readers must be what happens when one version
# reads the JSON of the other.
python3 "$srcdir/tests/compiler/breaking/wire.py" dolc \
    "$srcdir/tests/compiler/breaking/wire.txt" "$scratch"
