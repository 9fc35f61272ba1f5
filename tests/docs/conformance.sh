# RUN
# CHECKS: 9
# NEEDS: python3 pytest-3
# docs/dol/how-to/conformance.md: the commands print what the page shows.
cd "$scratch" || exit 2
# Debian's pytest belongs to Debian's Python, which need not be the first on the PATH.
for python in python3 /usr/bin/python3 ''; do
    [ -n "$python" ] || { echo "no pytest"; exit 77; }
    $python -c 'import pytest' 2>/dev/null && break
done
mkdir bin && ln -s "$($python -c 'import sys; print(sys.executable)')" bin/python3
[ "$python" = python3 ] || PATH=$scratch/bin:$PATH
PYTHONDONTWRITEBYTECODE=1 python3 "$srcdir/tests/docs/follow.py" \
    "$srcdir/docs/dol/how-to/conformance.md" 9 || echo "not ok the tutorial: ended early"
