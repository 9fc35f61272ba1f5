# RUN
# CHECKS: 4
# NEEDS: python3
# Tests the grammar of files that were written for other DOL compilers. dolc must read everything
# that it allows.
set -u
PYTHONDONTWRITEBYTECODE=1 python3 "$srcdir/tests/compiler/syntax/dialect_grammar.py" \
    "$srcdir/tests/compiler/syntax/dialect.grammar" "$scratch/sources" dolc
