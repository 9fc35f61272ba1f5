# RUN
# CHECKS: 20
# LONG
# NEEDS: python3
# Twenty equivalent rewrites (renaming, reordering, negation, mirroring) must not change a verdict.
judge="$srcdir/tests/compiler/prove/judge.py"
corpus="$srcdir/tests/compiler/prove/linear.dol"
cd "$scratch" || exit 2
for way in 0 1 2 3 4 5 6 7 8 9 10 11 12 13 14 15 16 17 18 19; do
    python3 "$judge" rewrite "$corpus" $way >other.dol
    dolc prove --all --solver '' other.dol >answer 2>err
    [ -s answer ] && python3 "$judge" compare "$corpus" answer >told && echo "ok rewrite $way" ||
        { grep -m 3 'error\[E0[1-8]' err; cat told; echo "not ok rewrite $way"; }
done
