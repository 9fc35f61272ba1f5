# RUN
# CHECKS: 136
# NEEDS: python3
# Removing a construct must change a diagnostic, the HIR or a result. This shows that dolc does not
# just parse the construct and then ignore it.
set -u
PYTHONDONTWRITEBYTECODE=1 python3 "$srcdir/tests/compiler/constructs/constructs.py" dolc \
    "$srcdir/tests/compiler/constructs/table.txt" "$scratch"
