# RUN
# WAITS
# NEEDS: enr:node
# Both nodes change their addresses while stopped, so each knows only the other's old address. They
# must reconnect once seed_addresses contains a new address.
set -u
TMPDIR=$scratch
export TMPDIR
port=$DOLC_TEST_PORT
pids=
trap 'for pid in $pids; do kill "$pid" 2>/dev/null; done; wait' EXIT
enr up --nodes 2 --port $port --seconds 2 --idle --quiet --keep >"$scratch/out" 2>&1
root_dir=$(sed -n 's/^Data directories kept in //p' "$scratch/out")
sed -i "s/\"127.0.0.1:$port\"/\"127.0.0.1:$((port + 4))\"/" "$root_dir/node1/enr.toml"
sed -i "s/\"127.0.0.1:$((port + 2))\"/\"127.0.0.1:$((port + 5))\"/" "$root_dir/node2/enr.toml"
sed -i /^seed_addresses/d "$root_dir/node2/enr.toml"
run() { # node
    enr node --config "$root_dir/node$1/enr.toml" 2>>"$root_dir/node$1/journal" &
    pids="$pids $!"
}
connected() {
    enr status --json --config "$root_dir/node2/enr.toml" |
        grep -o '"connected":true,"state":"Alive"' | grep -c .
}
run 1
run 2
sleep 4
[ "$(connected)" = 1 ] # itself
if [ $? = 0 ]; then echo "ok they do not find each other"; else echo "not ok they do not find each other"; fi
kill "${pids##* }"
wait "${pids##* }"
sed -i "/^\[gossip\]/a seed_addresses = [\"127.0.0.1:$((port + 4))\"]" "$root_dir/node2/enr.toml"
run 2
for _ in $(seq 100); do
    [ "$(connected 2>/dev/null)" = 2 ] && break
    sleep 0.2
done
if [ "$(connected)" = 2 ]; then
    echo "ok a seed address connects them"
else
    echo "not ok a seed address connects them"
    tail -n 5 "$root_dir"/node*/journal
    enr members --config "$root_dir/node2/enr.toml"
fi
