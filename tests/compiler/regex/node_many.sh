# RUN
# SLOW
# NEEDS: node
# 100,000 random regular expressions give the same answers as in Node.
node "$srcdir/tests/compiler/regex/compare.mjs" "$scratch" 2 100000 ||
    echo "not ok compare.mjs ended early"
