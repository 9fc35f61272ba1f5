# Three machines with no edited setting: llama.cpp on the first, Ollama on the second, and a client
# on the third. The script defines start_engines, which serves the model "smol" on both, and may
# define check_clients.
machines 1 2 3
start_engines || setup_failed "the model servers start"
tcpdump -Z root -U -i port3 -w - >"$scratch/capture" 2>"$scratch/tcpdump" &
capture=$!
eventually grep -q listening "$scratch/tcpdump" || setup_failed "tcpdump starts"
found 1 --name m1 && start 1 && admit 2 1 --name m2 && start 2 && admit 3 1 --name m3 && start 3 ||
    setup_failed "the nodes start"

has_both() {
    is 3 '.gateway.models | map([.name, (.providers | sort)]) ==
        [["smol", ["m1/llama.cpp", "m2/ollama"]]]'
}
eventually has_both
verdict "the third machine lists one model on two engines" $?
! command -v check_clients >/dev/null || check_clients

for fault in cable kill; do
    eventually has_both || setup_failed "the machine returns"
    rm -f "$scratch/serving"
    on 3 python3 -B runtime/enr/gateway/joined.py ask "$scratch/serving" >"$scratch/log-client" 2>&1 &
    client=$!
    until [ -s "$scratch/serving" ] || ! kill -0 $client 2>/dev/null; do sleep 0.02; done
    serving=$(cut -c 2 "$scratch/serving")
    # shellcheck disable=SC2046
    if [ $fault = cable ]; then isolate "$serving"; else kill -9 $(processes "$serving"); fi
    wait $client && eventually is 3 '.gateway.recent[0].detail | contains("continued")'
    verdict "the client gets one completion ($fault)" $?
    sed 's/^/# /' "$scratch/log-client"
    reconnect "$serving"
done

kill $capture
wait $capture
[ "$(wc -c <"$scratch/capture")" -gt 20000 ] && ! grep -aq 'lighthouse\|chat.completion' "$scratch/capture"
verdict "a capture shows neither prompts nor responses" $?
