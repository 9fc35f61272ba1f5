# RUN
# WAITS
# LONG
# NEEDS: enr:gateway namespaces curl jq nft python3
# Three networks on separate machines, with default settings. Machine 1 lends a model to the network
# of the machines 2 and 3. Machine 4 is a third network.
. runtime/enr/cluster/nodes.inc

machines 1 2 3 4
on 1 python3 -B runtime/enr/gateway/joined.py serve 8080 llamacpp smol.gguf &
on 1 python3 -B runtime/enr/gateway/joined.py serve 11434 library private &
found 1 --name alice && start 1 && found 2 --name bob && start 2 && admit 3 2 && start 3 &&
    found 4 && start 4 || setup_failed "the nodes start"
python3 -B -c 'import sys; sys.path.append("runtime/enr/gateway"); import cases; cases.avoid_midnight()'

answers() { # N MODEL STATUS
    [ "$(on "$1" curl -s --noproxy '*' -o "$scratch/out" -w '%{http_code}' -H "Authorization: Bearer $key" \
        -d "{\"model\": \"$2\", \"messages\": [{\"role\": \"user\", \"content\": \"Hello\"}]}" \
        http://127.0.0.1:7948/v1/chat/completions)" = "$3" ]
}

reached_by() { # N COUNT
    on "$1" curl -s --noproxy '*' http://127.0.0.1:7947/v1/health >"$scratch/out" &&
        jq -e ".partners[0].reached_by | length == $2" "$scratch/out" >/dev/null
}

command=$(on 1 enr share bob --models 'smol*' --tokens-per-day 300 2>"$scratch/out") &&
    key=$(on 2 enr key add anna --partners alice 2>"$scratch/out") &&
    run 2 federate "${command##* }" && eventually answers 3 smol 200
verdict "a shared model answers at another node of the partner" $?
answers 3 private 404
verdict "another model does not" $?
! run 4 federate "${command##* }" && eventually grep -q 'partner_invitation' "$scratch/log1"
verdict "a third network is refused and logged" $?

eventually reached_by 2 2 && drop 3 output 'ip daddr 10.0.0.1' && eventually reached_by 2 1 &&
    eventually answers 3 smol 503 && on 3 nft flush ruleset && eventually reached_by 2 2
verdict "/v1/health shows a cut between one node and the partner" $?

eventually answers 3 smol 200 && answers 2 smol 429
verdict "the limit applies to all nodes of the partner" $?
run 1 partner end bob && ! answers 2 smol 429 && eventually answers 2 smol 404 && eventually answers 3 smol 404
verdict "the share ends" $?
