# RUN
# CHECKS: 1
# NEEDS: python3
# Compares the model checker with an independent search in Python, on random systems.
python3 "$srcdir/tests/compiler/explore/random_systems.py" \
    "$builddir/tests/compiler/explore/explore" "$scratch" &&
    echo "ok both searches agree"
