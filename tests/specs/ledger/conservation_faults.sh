# RUN
# CHECKS: 19
# SLOW
# NEEDS: z3
# The conservation proof fails if any one debit or credit is removed from the ledger.
. "$srcdir/tests/specs/ledger/conservation.inc"
remove_each '^ +(this|ledger)\.(debit|credit)\('
