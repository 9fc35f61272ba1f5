# RUN
# WAITS
# LONG
# NEEDS: enr:node namespaces jq curl
# Payments are made, and are repeated after the payer has restarted without a network, and after the
# payee has died. No answer may claim that nothing was paid.
. runtime/enr/cluster/nodes.inc
. runtime/enr/cluster/payments.inc
network 3
payee=$(id_of 3)
exits() { # STATUS ARGUMENT...: runs enr on the payer's machine
    wanted=$1
    shift
    run 2 "$@"
    [ $? = "$wanted" ]
}
eventually sees 2 3 && eventually batch_ends paid 2 "$payee 5" 77 &&
    eventually exits 0 pay --key "it's 78" "$payee" 50 || setup_failed "node 2 pays"

kill -STOP "$(cat "$scratch/pid2")"
exits 2 pay --timeout 2 "$payee" 7 && grep -q 'does not respond; waiting' "$scratch/out"
verdict "enr pay says that it waits for a node that hangs" $?
python3 -c '
import os, pty, subprocess, sys
terminal, stderr = pty.openpty()
command = subprocess.Popen(sys.argv[1:], stderr=stderr)
notice = os.read(terminal, 200)
command.kill()
sys.exit(b"waiting up to" not in notice)' env HOME="$scratch/home2" enr status
verdict "so do other commands, on a terminal" $?

crash 2
isolate 2
start 2 || setup_failed "node 2 restarts"
batch_ends unknown 2 "$payee 5" 77
verdict "without a quorum, the outcome of a repeated payment is unknown" $?
exits 3 pay --key "it's 78" --timeout 2 "$payee" 50 &&
    grep -qF "enr payment 'it'\\''s 78'" "$scratch/out"
verdict "enr pay exits with 3 and prints how to look the key up" $?
exits 3 payment 77 --timeout 2
verdict "without a quorum, a lookup does not report that the key is unused" $?
exits 3 pay --timeout 2 "$payee" 7
lost_key=$(sed -n 's/^ *enr payment //p' "$scratch/out")
[ -n "$lost_key" ]
verdict "enr pay makes a key" $?
eventually has_finding 2 no_quorum && exits 3 payment 77 --timeout 1 &&
    grep -q 'majority .* is unreachable' "$scratch/out"
verdict "an unknown outcome is reported with its cause" $?
on 2 curl -s http://127.0.0.1:7947/v1/health | jq -e '.problems == ["no_quorum"]' >/dev/null &&
    exits 1 doctor && ! grep -q 'enr doctor' "$scratch/out"
verdict "the health lists the cause, and enr doctor does not refer to itself" $?

on 2 enr pay --timeout 55 --key 79 "$(id_of 1)" 100 >"$scratch/late" 2>&1 &
payer=$!
eventually grep -q retrying "$scratch/late" || setup_failed "enr pay waits"
crash 2
reconnect 2
start 2 || setup_failed "node 2 restarts"
wait $payer
late=$?
# The payee may not be known to be alive yet, in which case the payment is refused.
[ $late -le 1 ] && exits $late payment 79
verdict "enr pay retries across a restart of its node, and a lookup agrees" $?
eventually exits 1 payment "$lost_key" && exits 1 pay --key "$lost_key" "$payee" 7
verdict "a payment that never reached the ledger is refused for good" $?

crash 3
eventually peer_is 2 3 '.state != "Alive"' || setup_failed "node 2 misses the payee"
eventually exits 0 pay --key "it's 78" "$payee" 50 && batch_ends paid 2 "$payee 5" 77
verdict "a repeated payment is reported as paid although the payee is down" $?
exits 1 pay --key 77 "$payee" 6 && grep -q 'different payment' "$scratch/out"
verdict "a key cannot be used for another payment" $?
has_credits 2 3 1055
verdict "each payment was made once" $?
