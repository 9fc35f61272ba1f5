# RUN
# CHECKS: 2
# LONG
# NEEDS: z3
# Conservation of credits is proved for every command, and the proof fails without a debit.
. "$srcdir/tests/specs/ledger/conservation.inc"
[ "$(verdict)" = proved ] && echo "ok credits are conserved" ||
    { head -n 20 err; echo "not ok credits are conserved"; }
remove_each 'this\.debit\(from, credits\)'
