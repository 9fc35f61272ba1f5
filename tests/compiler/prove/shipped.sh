# RUN
# CHECKS: 1
# LONG
# NEEDS: python3 z3
# The verdicts on the constraints in stdlib/ and docs/ must match the results of manual review
# (shipped.txt). tests/specs/proofs.sh covers specs/.
cd "$srcdir" || exit 2
dolc prove --all stdlib/prelude.dol docs/examples/shop >"$scratch/answer" 2>/dev/null
# Selects the documentation examples that are complete modules with constraints.
for page in $(find docs -name '*.md' ! -path 'docs/diagnostics/*' | LC_ALL=C sort); do
    awk -v to="$scratch/$(basename "$page" .md)" '/^```dol$/ { n++; on = 1; next } /^```/ { on = 0 }
        on { print >(to "_" n ".dol") }' "$page"
done
for example in $(grep -l '^ *constraint .* {' "$scratch"/*.dol); do
    dolc prove --all "$example" >>"$scratch/answer" 2>/dev/null
done
python3 tests/compiler/prove/judge.py shipped tests/compiler/prove/shipped.txt "$scratch/answer" && echo "ok shipped constraints" ||
    echo "not ok shipped constraints"
