# RUN
# CHECKS: 1
# NEEDS: python3
# Checks 100 data files in three syntaxes, with one to five planted faults each. Every fault must be
# reported at its place, and nothing else.
python3 "$srcdir/tests/compiler/data/faults.py" dolc "$srcdir/tests/compiler/data/shop.dol" 100 "$scratch" json jsonl toml
