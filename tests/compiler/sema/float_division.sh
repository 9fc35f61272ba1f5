# RUN
# CHECKS: 1
# NEEDS: python3
# If integers are divided where a float is expected, the suggested fix must give the mathematical
# result.
cat >"$scratch/wrong.dol" <<'END'
module division

fun average(xs: List<UInt64>) -> Float64 {
    xs.sum() / xs.len()
}

fun nested(a: Int32, b: Int32) -> Float64 {
    -(a / b) * 2 + 1
}

fun beside(a: Int32, b: Int32, c: Float64) -> Float64 {
    c + a / b
}

fun halves(a: Int32) -> Float64 {
    let half: Float64 = (a + 1) / 2
    half
}
END
python3 "$srcdir/tests/compiler/sema/float_division.py" dolc "$scratch/wrong.dol" >"$scratch/division.dol"
values=$(dolc eval "$scratch/division.dol" -e 'average([1, 2])' -e 'nested(3, 2)' -e 'beside(3, 2, 0.25)' \
    -e 'halves(2)' | tr '\n' ' ')
[ "$values" = "1.5 -2.0 1.75 1.5 " ] && echo "ok the rest of the division is kept" ||
    echo "not ok the rest of the division is kept: $values"
