# pick FULL TINY: prints the size for a measurement, or with BENCH_TINY=1 a size that only shows that
# the benchmark works.
pick() {
    if [ -n "${BENCH_TINY:-}" ]; then echo "$2"; else echo "$1"; fi
}
