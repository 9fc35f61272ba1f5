# RUN
# CHECKS: 8
# LONG
# Checks the statistics of the simulations in fleets.dol and faults.dol. `make check-all` performs
# the full number of runs.
set -u
. "$srcdir/tests/harness/statistics.inc"
runs=20 races=1000
[ "${DOLC_TEST_SLOW:-no}" = no ] || { runs=1000 races=100000; }
files="-I $srcdir/specs $srcdir/specs/scheduler
    $srcdir/tests/specs/scheduler/fleets.dol $srcdir/tests/specs/scheduler/faults.dol
    $srcdir/tests/specs/scheduler/primaries.dol"

compute "calls($runs, 1, 0.3, $seed)" "calls($runs, 50, 0.3, $seed)" \
    "repeated($runs, $seed)" "races($races, $seed)" \
    "jobs($runs, 0.3, $seed)" "writes($runs, $seed)" \
    "inference($runs, 1.0, $seed)" "fanned($runs, $seed)"

holds "with 30 % loss a machine is found within 250 ms" 1 '$1 == 0 && $2 >= 0.95 * runs'
holds "50 callers at once fill the machines" 2 '$1 == 0 && $2 > 20 * runs && $2 <= 28 * runs'
holds "a recurring failure affects fewer jobs" 3 '$1 > 0 && $3 < $1 && $2 <= $1'
holds "the work of a singleton never counts twice" 4 '$1 > 0 && $2 == 0 && $3 > 0 && $4 == 0'
holds "a job runs on one machine at a time, and its result counts once" 5 \
    '$1 == 5 * runs && $2 == 0 && $3 == 0 && $4 + $5 == $1 && $6 == 0'
holds "no replica writes after a newer primary has written" 6 '$1 > 0 && $2 > 0 && $3 == 0'
holds "models find nearly as much memory as in one big machine" 7 '$2 >= 0.95 * $3 && $2 < $1'
holds "excess jobs are forwarded between neighbors" 8 \
    '$1 == 20 * runs && $2 == 0 && $3 >= 5 * runs'
cat "$scratch/compiled"
