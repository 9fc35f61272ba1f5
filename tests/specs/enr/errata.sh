#!/bin/sh
# RUN
# CHECKS: 1
# docs/errata.md must contain every number once, and everything that it names must exist: the tests
# in the tables, and the laws, constraints, genes, functions and files of the specifications.
set -u
errata=$srcdir/docs/errata.md
cat "$srcdir"/specs/*.dol "$srcdir"/specs/*/*.dol "$srcdir"/stdlib/*.dol >"$scratch/specs"
cut -f 1 "$srcdir"/tests/specs/enr/*.tsv "$srcdir"/tests/stdlib/*.tsv >"$scratch/ids"

awk -F ' [|] ' '/^\| [0-9]+ \|/ { sub(/^\| /, "", $1); print $1 }' "$errata" | sort -n >"$scratch/numbers"
awk 'BEGIN { for (i = 1; i <= 193; i++) print i }' | diff - "$scratch/numbers" || exit 1

# Prints the words in backticks of the last two columns of each row, one on each line, with the
# row's number.
awk -F ' [|] ' '/^\| [0-9]+ \|/ {
    sub(/^\| /, "", $1)
    for (i = 4; i <= NF; i++) {
        n = split($i, parts, "`")
        for (k = 2; k <= n; k += 2)
            print $1, (i == NF ? "test" : "name"), parts[k]
    }
}' "$errata" >"$scratch/words"

missing=0
while read -r number kind word; do
    case $word in
    *.dol | *.txt | *.tsv | *.md)
        for directory in specs/enr specs/ledger specs/chaos specs/node specs tests/specs/enr stdlib . docs; do
            [ -f "$srcdir/$directory/$word" ] && continue 2
        done
        ;;
    tests/*.sh) [ -f "$srcdir/$word" ] && continue ;;
    'dolc '*) continue ;;
    esac
    [ "$kind" = test ] && grep -qx -- "$word" "$scratch/ids" && continue
    found=yes
    for name in $(printf '%s\n' "$word" | tr -c 'A-Za-z0-9_\n' ' '); do
        grep -qw -- "$name" "$scratch/specs" || found=no
    done
    # The names of tests have hyphens, and the names in the specifications have none.
    case $kind$word in test*-*) found=no ;; esac
    [ "$found" = yes ] && continue
    echo "row $number names '$word', which does not exist"
    missing=$((missing + 1))
done <"$scratch/words"
[ "$missing" -eq 0 ] || exit 1

# The "Found by" table must list every number once, and agree with the tests that it names.
awk -F ' [|] ' '/^\| Found by/ { on = 1; next } on && !/^\|/ { exit } on && /[0-9]/ {
    sub(/ \|$/, "", $2)
    n = split($2, parts, ", ")
    for (i = 1; i <= n; i++) {
        split(parts[i], ends, "–")
        for (k = ends[1]; k <= (ends[2] ? ends[2] : ends[1]); k++)
            print k, $1
    }
}' "$errata" | sort -n >"$scratch/found"
awk 'BEGIN { for (i = 1; i <= 193; i++) print i }' >"$scratch/all"
cut -d ' ' -f 1 "$scratch/found" | diff "$scratch/all" - || exit 1
for file in tests/compiler/prove/document.dol tests/compiler/testing/document.dol tests/compiler/messages/document.dol; do
    grep -F "$file" "$scratch/found" | cut -d ' ' -f 1 >"$scratch/listed"
    sed -nE 's/^(fun|system) [eE]([0-9]+)[ (].*/\2/p' "$srcdir/$file" | sort -n | diff "$scratch/listed" - ||
        { echo "$file shows other faults than docs/errata.md says"; exit 1; }
done
echo "ok the errata agree with their tests"
