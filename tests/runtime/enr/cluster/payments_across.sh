# RUN
# WAITS
# LONG
# NEEDS: enr:node namespaces jq curl
# A batch names payees in three regions.
. runtime/enr/cluster/nodes.inc
. runtime/enr/cluster/payments.inc
start_founder 1 || setup_failed "the founder starts"
admit 2 1 --region 1 --new-region && start 2 || setup_failed "node 2 founds a region"
admit 3 1 --region 2 --new-region && start 3 || setup_failed "node 3 founds a region"
admit 4 1 && start 4 || setup_failed "node 4 joins"
for i in 2 3 4; do
    eventually sees 1 $i || setup_failed "node 1 sees node $i"
done
batch() { # CREDITS: for node 3
    printf '%s 500\n%s 50\n%s %s\n' "$(id_of 2)" "$(id_of 4)" "$(id_of 3)" "$1"
}
eventually credits 1 1 >/dev/null || setup_failed "the ledger can be read"
before=$(credits 1 1)

eventually batch_ends refused 1 "$(batch "$before")" too-much && has_credits 1 1 "$before"
verdict "a batch that cannot be paid in full debits nothing" $?
eventually batch_ends paid 1 "$(batch 200)" across && has_credits 1 1 $((before - 750 - 15))
verdict "the payer is debited once" $?
eventually has_credits 2 2 500 && eventually has_credits 3 3 200 && has_credits 1 4 50
verdict "each payee is credited in its own region" $?
! credits 1 2 >/dev/null
verdict "no credits stay in the payer's region" $?
eventually pays 2 1 100
verdict "the payee can spend the credits" $?
