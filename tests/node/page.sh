# RUN
# WAITS
# NEEDS: chromium
# Tests the page of a node in a browser. In wide and narrow windows, nothing may be wider than the
# window.
set -u
enr up --help >/dev/null 2>&1 || { echo "enr node is not in this build"; exit 77; }
TMPDIR=$scratch
export TMPDIR
port=$DOLC_TEST_PORT
enr up --nodes 3 --port $port --seconds 60 >"$scratch/out" 2>&1 &
up=$!
trap 'kill $up 2>/dev/null; wait' EXIT
for _ in $(seq 100); do
    grep -q 'http://' "$scratch/out" && break
    sleep 0.1
done
page=$(sed -n 's|.*\(http://[0-9.:]*/\).*|\1|p' "$scratch/out" | head -n 1)
for width in 1100 500; do
    timeout 60 chromium --headless=new --no-sandbox --disable-gpu --user-data-dir="$scratch/browser" \
        --window-size=$width,900 --virtual-time-budget=5000 --dump-dom "$page" \
        >"$scratch/page" 2>"$scratch/err"
    if grep -q '3 of 3 nodes are there. [0-9a-f]* leads them.' "$scratch/page" &&
        grep -q 'leads the region and writes its books' "$scratch/page" &&
        grep -q 'data-fits="yes"' "$scratch/page"; then
        echo "ok the page at $width pixels"
    else
        echo "not ok the page at $width pixels"
        head -c 2000 "$scratch/err"
    fi
done
