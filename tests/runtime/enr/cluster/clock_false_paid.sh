# RUN
# WAITS
# LONG
# NEEDS: enr:node namespaces jq curl
# A node without a replica pays, boots again with its clock in 1970, and pays again.
. runtime/enr/cluster/nodes.inc
. runtime/enr/cluster/payments.inc
faulty_machines
network 4
is 4 '.is_voter | not' || setup_failed "node 4 has no replica of the ledger"
for key in 1 2 3 4 5; do
    eventually batch_ends paid 4 "$(id_of 1) 1" $key || setup_failed "node 4 pays"
done
crash 4
fault 4 clock $((60 - $(date +%s)))
start 4 || setup_failed "node 4 restarts"
repair 4 clock
eventually credits 4 1 >/dev/null || setup_failed "node 4 reaches the leader"

before=$(credits 4 1)
for amount in 1 2 4 8 16 32 64 128; do
    post 4 /v1/payments "$(id_of 1) $amount"
    key=$(jq -r .key "$scratch/out")
    response_is '.status == "paid"' || eventually batch_ends paid 4 "$(id_of 1) $amount" "$key"
    verdict "$amount credits are paid" $?
done
has_credits 4 1 $((before + 255))
verdict "the payee has received every payment" $?
