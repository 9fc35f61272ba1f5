# RUN
# CHECKS: 1
# NEEDS: python3
# After random edits, the state of the server must equal that of a new one.
python3 lsp/edits.py "$srcdir" 500 1
