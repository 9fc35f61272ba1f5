# RUN
# CHECKS: 2
# LONG
# NEEDS: python3 z3
# The verdicts on properties of small integers must agree with an exhaustive test (judge.py). The
# linear properties need no external solver.
judge="$srcdir/tests/compiler/prove/judge.py"
cd "$scratch" || exit 2
dolc prove --all --solver '' "$srcdir/tests/compiler/prove/linear.dol" >linear 2>/dev/null
python3 "$judge" compare "$srcdir/tests/compiler/prove/linear.dol" linear >told && echo "ok linear claims" ||
    { cat told; echo "not ok linear claims"; }
dolc prove --all "$srcdir/tests/compiler/prove/products.dol" >products 2>/dev/null
python3 "$judge" compare "$srcdir/tests/compiler/prove/products.dol" products >told &&
    echo "ok products and quotients" || { cat told; echo "not ok products and quotients"; }
