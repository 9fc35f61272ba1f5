# RUN
# SLOW
# NEEDS: python3 z3
# What dolc says of the constraints of specs/, stdlib/ and docs/ is what people have found by reading
# them (shipped.txt).
cd "$srcdir" || exit 2
dolc prove --all -I specs specs/enr specs/routing specs/mesh/picture.dol stdlib/prelude.dol \
    docs/examples/shop >"$scratch/answer" 2>/dev/null
# The examples of the documentation that are whole modules with constraints.
for page in $(find docs -name '*.md' ! -path 'docs/diagnostics/*' | LC_ALL=C sort); do
    awk -v to="$scratch/$(basename "$page" .md)" '/^```dol$/ { n++; on = 1; next } /^```/ { on = 0 }
        on { print >(to "_" n ".dol") }' "$page"
done
for example in $(grep -l '^ *constraint .* {' "$scratch"/*.dol); do
    dolc prove --all "$example" >>"$scratch/answer" 2>/dev/null
done
python3 tests/compiler/prove/judge.py shipped tests/compiler/prove/shipped.txt "$scratch/answer" && echo "ok shipped constraints" ||
    echo "not ok shipped constraints"
