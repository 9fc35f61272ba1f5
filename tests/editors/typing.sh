# RUN
# CHECKS: 20
# SLOW
# Tests every prefix of ten files, and many edits: see grammar.sh.
set -u
. "$srcdir/tests/editors/build.inc"
cd "$srcdir" || exit 2
for file in specs/enr/core.dol specs/enr/septal.dol specs/enr/entropy.dol specs/enr/pricing.dol \
    specs/enr/accounts.dol specs/chaos/observation.dol stdlib/prelude.dol tests/compiler/syntax/dialect.dol \
    tests/compiler/sema/newer_spelling.dol tests/compiler/run/maps.dol; do
    "$grammar" prefixes "$file" | head -n 20 | verdict "typing $file"
    "$grammar" edits 7 1000 "$file" | head -n 20 | verdict "editing $file"
done
