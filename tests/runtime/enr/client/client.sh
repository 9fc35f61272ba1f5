# RUN
# WAITS
# NEEDS: enr:node
# Tests libenr against the leader of a three-node cluster.
set -u
TMPDIR=$scratch
export TMPDIR
port=$DOLC_TEST_PORT
(cd "$builddir" && ./libtool --silent --tag=CC --mode=link ${CC:-cc} \
    -std=c11 -Wall -Wextra -Werror -I"$srcdir/runtime/enr/client" \
    "$srcdir/tests/runtime/enr/client/client.c" libenr.la -o "$scratch/client") || exit 1
if [ -f "$builddir/.libs/libenr.so" ]; then
    if nm -D --defined-only "$builddir/.libs/libenr.so" | grep -v ' enr_'; then
        echo "not ok libenr exports only enr_* symbols"
    else
        echo "ok libenr exports only enr_* symbols"
    fi
fi
enr up --nodes 3 --port $port --seconds 300 --idle --quiet >"$scratch/out" 2>&1 &
up=$!
trap 'kill $up 2>/dev/null; wait' EXIT
while kill -0 $up 2>/dev/null && ! grep -q 'Data directory:' "$scratch/out"; do
    sleep 0.1
done
leader=$(sed -n 's|.*http://127.0.0.1:\([0-9]*\)/.*|\1|p' "$scratch/out" | head -n 1)
data=$(sed -n 's/.*Data directory: //p' "$scratch/out")
# All nodes must know each other before one can buy from another.
for _ in $(seq 600); do
    [ "$(enr members --config "$data/node1/enr.toml" | grep -c Alive)" = 3 ] && break
    sleep 0.1
done
mkdir "$scratch/fake"
"$scratch/client" "$data/node$(((leader - port - 1) / 2 + 1))" "$scratch/fake"
received=0
for i in 1 2 3; do
    enr status --json --config "$data/node$i/enr.toml" | grep -q '"data":"6100622263"' &&
        received=$((received + 1))
done
[ $received = 3 ] || printf 'not '
echo "ok all nodes received the broadcast"
