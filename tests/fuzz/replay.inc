# replay NAME...: runs each fuzz target on its corpus.
replay() {
    export DOLC_STDLIB="$srcdir/stdlib"
    for name; do
        if output=$("$builddir/tests/fuzz/fuzz_$name" -runs=0 "fuzz/corpus/$name" 2>&1); then
            echo "ok $name"
        else
            echo "not ok $name"
            echo "$output" | tail -n 20 | sed 's/^/# /'
        fi
    done
}
