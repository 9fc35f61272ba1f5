# RUN
# SLOW
# NEEDS: node
# More than 100,000 random regular expressions give the same answers as in Node.
for seed in 2 3 4 5 6 7 8 9 10 11; do
    node "$srcdir/tests/compiler/regex/compare.mjs" "$scratch" $seed 10100 ||
        echo "not ok compare.mjs ended early"
done
