# RUN
# CHECKS: 2
# NEEDS: python3
# SLOW
# Does the same with 10,000 edits. The server's memory must not grow.
python3 lsp/edits.py "$srcdir" 10000 2
