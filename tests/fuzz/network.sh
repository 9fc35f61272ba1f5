# RUN
# WAITS
# NEEDS: enr:node
# Replays the corpora of the network's fuzz targets.
set -u

for name in link node live; do
    if output=$("$builddir/tests/fuzz/fuzz_$name" -runs=0 "fuzz/corpus/$name" 2>&1); then
        echo "ok $name"
    else
        echo "not ok $name"
        echo "$output" | tail -n 20 | sed 's/^/# /'
    fi
done
