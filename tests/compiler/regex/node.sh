# RUN
# CHECKS: 1
# NEEDS: node
# Random regular expressions give the same answers as in Node.
node "$srcdir/tests/compiler/regex/compare.mjs" "$scratch" 1 1000 ||
    echo "not ok compare.mjs ended early"
