# RUN: python3 lsp/broken.py "$srcdir"
# NEEDS: python3
# Tests the language server on texts with errors.
