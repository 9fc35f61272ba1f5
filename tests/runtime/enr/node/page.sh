# RUN
# WAITS
# NEEDS: enr:node chromium pkill
# Renders a node's status page in a browser. The content must fit wide and narrow windows, and a
# stopped node must appear with a closed gate.
set -u
TMPDIR=$scratch
export TMPDIR
port=$DOLC_TEST_PORT
enr up --nodes 3 --port $port --seconds 300 >"$scratch/out" 2>&1 &
up=$!
trap 'kill $up 2>/dev/null; wait' EXIT
while kill -0 $up 2>/dev/null && ! grep -q 'http://' "$scratch/out"; do
    sleep 0.1
done
page=$(sed -n 's|.*\(http://[0-9.:]*/#token=[0-9a-f]*\).*|\1|p' "$scratch/out" | head -n 1)
render() { # width
    timeout 60 chromium --headless=new --no-sandbox --disable-gpu --user-data-dir="$scratch/browser" \
        --window-size=$1,900 --virtual-time-budget=5000 --dump-dom "$page" \
        >"$scratch/page" 2>"$scratch/err"
}
# The pool has its reserve of 100,000 credits, and the 2 % tax on the funding of two nodes.
shows_healthy_network() { # width
    render $1
    grep -q '3 of 3 nodes are alive. The leader is node[123]\.' "$scratch/page" &&
        grep -q 'Leader of the region' "$scratch/page" &&
        grep -q 'In the pool</td><td><svg.*<td>104,[0-9]*</td>' "$scratch/page" &&
        grep -q 'Network entropy' "$scratch/page" &&
        grep -q '<th scope="row">node[123]</th>.*<td>udp [0-9.]* ms</td>' "$scratch/page" &&
        grep -q 'data-fits="yes"' "$scratch/page"
}
for width in 1100 500; do
    # Try again, because the founder may be handing over to the first elected leader.
    if shows_healthy_network $width || shows_healthy_network $width ||
        shows_healthy_network $width; then
        echo "ok the page at $width pixels"
    else
        echo "not ok the page at $width pixels"
        head -c 2000 "$scratch/err"
    fi
done

shown=${page##*:}
shown=$(((${shown%/*} - port + 1) / 2)) # the node that serves the page
name=node$((shown % 3 + 1))
stopped="$scratch/enr-up-.*/$name/enr.toml"
pkill -STOP -f "$stopped"
for _ in $(seq 300); do
    # Only the latest event counts, because a slow start may have closed and reopened the gate.
    grep "The gate towards $name" "$scratch"/enr-up-*/node$shown/journal | tail -n 1 |
        grep -q 'is closed' && break
    sleep 0.1
done
render 1100
pkill -CONT -f "$stopped"
if grep -q '<line [^>]*class="gate"' "$scratch/page" &&
    grep -q 'Gate closed\.[^<]*</td>' "$scratch/page" &&
    grep -q 'The gate towards node[123] is closed' "$scratch/page"; then
    echo "ok a closed gate"
else
    echo "not ok a closed gate"
    cat "$scratch"/enr-up-*/node$shown/journal
fi
