# RUN
# CHECKS: 2
# LONG
# NEEDS: python3
# Runs a few random programs in the evaluator, as C and as WASM. The programs are always the same.
# `answers` contains a checksum of the results of each, which may change only when the generator
# changes.
set -u
here=$srcdir/tests/compiler/smith
count() {
    sed -n 's/; .*//; /programs, .*runs in/p' "$scratch/log"
}

if python3 "$here/smith.py" --build "$builddir" --work "$scratch/work" --seed 1 --count 25 \
    --executors \
    lowered,handles,blocks,renamed,reordered,formatted,crlf,wasm-O0,tcc,gcc-O0,native-O0 \
    --answers "$scratch/answers" --reduce 0 \
    >"$scratch/log" 2>&1; then
    echo "ok smith: $(count)"
else
    cat "$scratch/log"
    echo "not ok smith: every executor gives the same"
fi
[ "${DOLC_TEST_BLESS:-no}" = yes ] && cp "$scratch/answers" "$here/answers"
if diff "$here/answers" "$scratch/answers"; then
    echo "ok smith: the answers of before"
else
    echo "not ok smith: the answers of before"
fi
rm -rf "$scratch/work"
