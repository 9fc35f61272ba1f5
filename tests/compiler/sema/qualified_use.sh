# RUN
# A path through an imported module counts as a use of the import, in its short and its full form.
set -u
cd "$scratch" && mkdir a || exit 2
printf 'module a.b\n\ngene G { has x: UInt64 }\nfun f() -> UInt64 { 1 }\n' >a/b.dol
while IFS='|' read -r warnings declaration; do
    printf 'module m\n\nuse a.b\n\n%s\n' "$declaration" >m.dol
    if dolc check -I . m.dol 2>err && [ "$(grep -c W1130 err)" = "$warnings" ]; then
        echo "ok $declaration"
    else
        cat err
        echo "not ok $declaration"
    fi
done <<'END'
0|fun g() -> UInt64 { b.f() }
0|fun g() -> UInt64 { a.b.f() }
0|fun g(it: a.b.G) -> UInt64 { it.x }
1|fun g() -> UInt64 { 1 }
END
