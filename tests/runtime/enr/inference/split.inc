# Four machines serve a model that none of them may hold, and survive the loss of one. The script
# that sources this file has put llama-server and rpc-server into $programs, which every user can
# read. It has set $model to a GGUF file, $context, and $budget_mb so that the model needs three
# machines. Its function is_continuation BEFORE ANSWER EXPECTED judges an interrupted answer.

ask() { # N PORT
    on "$1" python3 -B runtime/enr/inference/ask.py "$2" smol 2>"$scratch/out"
}

ask_reference() {
    ask 5 8080 >"$scratch/expected"
}

fleet() { # N FILTER
    on "$1" enr fleet --json | jq -r "$2"
}

fleet_is() { # N FILTER
    [ "$(fleet "$1" "$2")" = true ]
}

shards() { # N: prints the numbers of the model's machines, starting with the head
    fleet "$1" '.models[0].placements[0].shards[].node[1:]'
}

connects() { # N ADDRESS PORT
    on "$1" python3 -c 'import socket, sys; socket.create_connection(sys.argv[1:], 20)' "$2" "$3" \
        2>"$scratch/out"
}

has_begun() {
    [ "$(wc -w <"$scratch/continued")" -ge 4 ]
}

machines 5
nsenter --net=/run/netns/m5 "$programs/llama-server" --model "$model" --alias smol \
    --ctx-size "$context" --parallel 1 --threads 1 -ub 16 --host 127.0.0.1 --port 8080 \
    >"$scratch/whole" 2>&1 &
reference=$!
eventually ask_reference && [ -s "$scratch/expected" ] ||
    setup_failed "one machine answers"
kill $reference

for n in 1 2 3 4; do
    if [ $n = 1 ]; then found 1 --name m1; else admit $n 1 --name m$n; fi &&
        cat >>"$scratch/home$n/.enr/enr.toml" <<END && start $n || setup_failed "node $n starts"

[budget]
memory_mb = $budget_mb
cpu_millicores = 1000

[inference]
server = "$programs/llama-server"
worker = "$programs/rpc-server"
arguments = ["-ub", "16", "--temp", "0"]
END
done
eventually fleet_is 1 '.nodes | length == 4' && eventually has_voters 1 3 ||
    setup_failed "the nodes join the fleet"

on 1 timeout 300 enr run "$model" --name smol --context "$context" --detach >"$scratch/out" 2>&1 &&
    fleet_is 1 ".models[0] | .memory_mb > $budget_mb and (.placements[0].shards |
        length == 3 and all(.memory_mb <= $budget_mb))"
verdict "enr run splits a model that fits on no machine" $?

# shellcheck disable=SC2046
set -- $(shards 1)
victim=$2 client=$((1 + 2 + 3 + 4 - $1 - $2 - $3))
ask "$client" 7948 >"$scratch/split" && cmp "$scratch/expected" "$scratch/split" >"$scratch/out"
verdict "the split model gives the same text as one machine" $?

worker=$(processes "$victim" | grep -vx "$(cat "$scratch/pid$victim")")
port=$(tr '\0' '\n' <"/proc/$worker/cmdline" | tail -n 1)
[ "$(stat -c %U "/proc/$worker")" = nobody ] &&
    [ "$(on "$victim" ss -Hltn "sport = :$port" | awk '{ print $4 }')" = "127.0.0.1:$port" ]
verdict "a worker is unprivileged, and listens only on the loopback interface" $?
connects 5 "10.0.0.$victim" 7946 && ! connects 5 "10.0.0.$victim" "$port" &&
    grep -q ConnectionRefused "$scratch/out"
verdict "a machine that is no member cannot reach a worker" $?

# The machine is unplugged first, so that not even a TCP reset announces its death.
touch "$programs/pause" "$scratch/continued"
ask "$client" 7948 >"$scratch/continued" &
asking=$!
eventually has_begun || setup_failed "the answer begins"
isolate "$victim"
# shellcheck disable=SC2046
kill -s KILL $(processes "$victim")
killed_at=$(date +%s)
cp "$scratch/continued" "$scratch/before"
rm "$programs/pause"
wait $asking && grep -q 'gateway.attempt_failed' "$scratch/log$client" &&
    is_continuation "$scratch/before" "$scratch/continued" "$scratch/expected"
verdict "the answer is completed after a worker's machine has died in the middle of it" $?
echo "# the answer ended $(($(date +%s) - killed_at)) s after the death"
eventually fleet_is "$client" '.models[0].ready' && ! shards "$client" | grep -qx "$victim"
verdict "the model has been placed on the remaining machines" $?

run "$client" run smol --json Say hello. &&
    tail -n 1 "$scratch/out" | jq -e '.role == "assistant" and .content != ""' >/dev/null
verdict "enr run chats with a model that is running" $?
