# RUN: python3 lsp/methods.py "$srcdir" %t.work
# NEEDS: python3
# Tests every method of the language server on specs/enr.
