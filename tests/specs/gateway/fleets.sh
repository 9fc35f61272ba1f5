# RUN
# CHECKS: 10
# LONG
# Checks the statistics of the simulations in fleets.dol and faults.dol. `make check-all` performs
# the full number of runs.
set -u
. "$srcdir/tests/harness/statistics.inc"
runs=20
[ "${DOLC_TEST_SLOW:-no}" = no ] || runs=1000
files="-I $srcdir/specs $srcdir/specs/gateway
    $srcdir/tests/specs/gateway/fleets.dol $srcdir/tests/specs/gateway/faults.dol"

compute "completion($runs, 0.5, $seed)" "completion($runs, 0.7, $seed)" \
    "completion($runs, 0.9, $seed)" "worst_share(RoundRobin, $runs, $seed)" \
    "worst_share(LeastLoaded, $runs, $seed)" "worst_share(LatencyAware, $runs, $seed)" \
    "affinity(ModelAffinity, $runs, $seed)" "affinity(RoundRobin, $runs, $seed)" \
    "estimate_error(1000, $seed)" "served($runs, $seed)"

for load in 50 70 90; do
    holds "at $load % load, least loaded is at most 20 % slower than shortest job first" \
        $((load / 20 - 1)) '$1 >= 0.99 && $1 <= 1.2'
done
holds "round robin gives each machine its share" 4 '$1 <= 1.0001'
holds "least loaded gives no machine more than twice its share" 5 '$1 > 1 && $1 <= 2'
holds "latency aware gives no machine more than twice its share" 6 '$1 > 1 && $1 <= 2'
holds "model affinity finds the model in memory, and keeps the balance" 7 '$1 >= 0.375 * $2 && $3 <= 1.25'
holds "round robin finds the model loaded in one of eight cases" 8 '$1 >= 0.1 * $2 && $1 <= 0.15 * $2'
holds "the expected time is right within 20 %" 9 '$1 <= 0.2'
holds "no request fails later than 5 s after a crash, and a new machine gets work" 10 '$1 > 0 && $3 == 0 && $4 > 0'
cat "$scratch/compiled"
