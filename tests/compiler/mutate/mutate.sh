# RUN
# CHECKS: 1
# LONG
# NEEDS: python3
# Injects one error into each of 400 copies of the shipped specs (120 without --slow). At least
# 95% must be reported within two lines, with at most 0.3 follow-on errors on average. Nine of ten
# errors in one file must be reported. A fix that is marked certain must not make a file worse.
set -u
. "$srcdir/tests/harness/enr.inc"
if [ "${DOLC_TEST_SLOW:-no}" = yes ]; then
    n=400
    copy_enr_corpus "$scratch/specs" || exit 2
else
    # The mean of so few faults depends on the sample, which any edit of the specs would redraw.
    # The short run therefore uses a fixed copy of them.
    n=120
    mkdir -p "$scratch/specs" &&
        tar xzf "$srcdir/tests/compiler/mutate/sample.tar.gz" -C "$scratch/specs" || exit 2
fi
cp -R "$scratch/specs" "$scratch/copy" || exit 2
if PYTHONDONTWRITEBYTECODE=1 python3 "$srcdir/tests/compiler/mutate/measure.py" dolc "$scratch/specs" \
    "$scratch/copy" "$n" 1 >"$scratch/report" 2>&1; then
    echo "ok planted faults are found"
    sed -n '/^fault  /,$p' "$scratch/report"
else
    echo "not ok planted faults are found"
    tail -n 60 "$scratch/report" | sed 's/^/  /'
fi
