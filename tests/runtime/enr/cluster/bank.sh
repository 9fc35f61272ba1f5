# RUN
# WAITS
# LONG
# NEEDS: enr:node namespaces jq curl python3
# The bank test with real processes: five nodes in two regions pay each other while nodes are
# killed, paused and partitioned. See bank.py.
. runtime/enr/cluster/nodes.inc
. runtime/enr/cluster/payments.inc
start_founder 1 || setup_failed "the founder starts"
admit 2 1 && start 2 && admit 3 1 && start 3 || setup_failed "nodes 2 and 3 join"
admit 4 1 --region 1 --new-region && start 4 || setup_failed "node 4 founds a region"
admit 5 1 --region 1 && start 5 || setup_failed "node 5 joins"
eventually has_voters 1 3 && eventually has_voters 4 2 || setup_failed "the voters are complete"
# A batch has no surcharge, so its tax is an integer and the founder carries no fraction of a credit.
for i in 2 3 4 5; do
    eventually sees 1 $i && eventually batch_ends paid 1 "$(id_of $i) 10000" "funds-$i" ||
        setup_failed "node $i is paid"
done

PYTHONPATH=runtime/enr/node python3 -B runtime/enr/cluster/bank.py "$scratch" 5 &
bank=$!
# Waits until the clients have made more attempts, so that each fault overlaps with payments.
await_attempts() {
    wanted=$(($(wc -l <"$scratch/attempts") + 30))
    eventually has_attempts || setup_failed "the clients make progress"
}
has_attempts() {
    [ "$(wc -l <"$scratch/attempts")" -ge $wanted ]
}
find_leader() {
    for victim in 1 2 3; do
        is $victim .is_leader && return
    done
    return 1
}
eventually test -e "$scratch/attempts" || setup_failed "the clients start"
for fault in kill pause partition kill_remote; do
    await_attempts
    eventually find_leader || setup_failed "region 0 has a leader"
    [ $fault != kill_remote ] || victim=4
    case $fault in
    kill*) crash $victim ;;
    pause) kill -s STOP "$(cat "$scratch/pid$victim")" ;;
    partition) isolate $victim ;;
    esac
    await_attempts
    case $fault in
    kill*) start $victim || setup_failed "node $victim restarts" ;;
    pause) kill -s CONT "$(cat "$scratch/pid$victim")" ;;
    partition) reconnect $victim ;;
    esac
done
: >"$scratch/stop"
wait $bank
verdict "the clients complete their checks" $?
