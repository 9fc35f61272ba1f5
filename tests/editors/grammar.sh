# RUN
# CHECKS: 54
# LONG
# Compares the tree-sitter grammar with the compiler. Every .dol file that the compiler can parse
# must have a tree of the same shape without errors. If the compiler reports a syntax error, the
# tree must contain an error, too. Also tests the corpus and the queries.
set -u
. "$srcdir/tests/editors/build.inc"
cd "$srcdir" || exit 2
queries=editors/tree-sitter-dol/queries

find specs stdlib tests -name '*.dol' | LC_ALL=C sort >"$scratch/files"
while read -r file; do
    if dolc dump --stage ast "$file" >"$scratch/ast" 2>/dev/null; then
        "$grammar" check "$file"
        awk -f tests/editors/shape.awk "$scratch/ast" >"$scratch/want"
        "$grammar" shape "$file" >"$scratch/got"
        cmp -s "$scratch/want" "$scratch/got" || {
            echo "$file: not the compiler's tree:"
            diff "$scratch/want" "$scratch/got" | head -n 6
        }
    else
        echo "$file" >>"$scratch/broken"
    fi
done <"$scratch/files" >"$scratch/differences"
verdict "valid files have the compiler's tree" <"$scratch/differences"
[ "$(wc -l <"$scratch/files")" -ge 60 ] || echo "not ok the files are found"

# The errors in rules.dol are not visible to the grammar, because they violate rules beyond the
# syntax. The mistakes of newcomers may also look like valid DOL to the grammar, which knows no
# types: `String name` could be a sentence.
grep -v -e '/errors/rules\.dol$' -e '^tests/compiler/newcomers/' -e '^tests/compiler/messages/' "$scratch/broken" | while read -r file; do
    "$grammar" check "$file" >/dev/null && echo "$file"
done | verdict "broken files have errors"

# Extracts the examples of the manual and of the pages about diagnostics. Each block becomes a file.
mkdir -p "$scratch/blocks"
awk -v dir="$scratch/blocks" '
    /^```dol/ { inside = 1; name = sprintf("%s/%04d.dol", dir, ++n); printf "" >name; next }
    /^```/ { if (inside) close(name); inside = 0; next }
    inside { print >>name }' $(find docs -name '*.md' | LC_ALL=C sort)
for block in "$scratch"/blocks/*.dol; do
    dolc dump --stage ast "$block" >/dev/null 2>&1 && "$grammar" check "$block"
done | verdict "examples of the documentation"

"$grammar" corpus editors/tree-sitter-dol/test/corpus/*.txt

# A query that matches nothing in any file is probably wrong.
for query in "$queries"/*.scm; do
    "$grammar" captures "$query" tests/compiler/syntax/dialect.dol >"$scratch/captures" 2>&1 ||
        cat "$scratch/captures"
    [ -s "$scratch/captures" ] || echo "no captures"
done | grep -v '^[0-9]' | verdict "queries fit the grammar"
for query in highlights locals folds indents tags injections textobjects; do
    [ -f "$queries/$query.scm" ] || echo "$query"
done | verdict "no query is missing"

# words.dol contains every word of the language as a keyword, and highlights.scm must recognise all
# of them. So the comparisons with TextMate and with the syntax file of Vim also cover every word.
"$grammar" captures "$queries/highlights.scm" tests/editors/words.dol |
    awk '$3 ~ /^(keyword|boolean)/ { print $1, $2 }' | sort -u | while read -r start end; do
    tail -c +$((start + 1)) tests/editors/words.dol | head -c $((end - start)) && echo
done | LC_ALL=C sort -u >"$scratch/keywords"
{
    sed -n 's/^TOKEN([A-Z_]*, "\([a-z]*\)",.*\b\(WORD\|SOFT\)\b.*/\1/p' compiler/syntax/tokens.def
} | grep -vx -e this -e self | LC_ALL=C sort -u | diff - "$scratch/keywords" | verdict "every word is a keyword"

# While a file is typed, the tree must contain everything that is complete.
for file in specs/enr/host.dol specs/node/config.dol tests/compiler/syntax/newlines.dol; do
    "$grammar" prefixes "$file"
done | head -n 20 | verdict "typing loses no declaration"

# After an edit, the tree must depend only on the text, not on earlier edits.
for file in specs/enr/types.dol tests/compiler/syntax/dialect.dol; do
    "$grammar" edits 1 200 "$file"
done | head -n 20 | verdict "edits and fresh parses agree"
