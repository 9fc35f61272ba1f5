# RUN
# CHECKS: 3
# SLOW
# NEEDS: node
# 30,000 random regular expressions give the same answers as in Node.
for seed in 2 3 4; do
    node "$srcdir/tests/compiler/regex/compare.mjs" "$scratch" $seed 10100 ||
        echo "not ok compare.mjs ended early"
done
