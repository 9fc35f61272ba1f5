# RUN
# CHECKS: 4
# The documentation gives the names that `@json` derives.
set -u
dolc doc "$srcdir/tests/compiler/run/foreign.dol" --pages markdown -o "$scratch/doc" >/dev/null ||
    exit 1
for fact in '**In JSON** `userId`' '**In JSON** `http-server`' '`KeyCode`' '`@json(rest)`'; do
    if grep -qF -- "$fact" "$scratch/doc/foreign.md"; then
        echo "ok $fact"
    else
        echo "not ok $fact"
    fi
done
