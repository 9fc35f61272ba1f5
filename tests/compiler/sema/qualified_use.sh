# RUN
# CHECKS: 13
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

# A path through a module needs one import of that module, whichever names the import lists.
printf 'fun h() -> UInt64 { 2 }\n' >>a/b.dol
while IFS='|' read -r import kept declaration; do
    printf 'module m\n\n%s\n\n%s\n' "$import" "$declaration" >m.dol
    dolc check -I . m.dol 2>before
    dolc fix -I . m.dol 2>/dev/null
    if { [ "$import" != "$kept" ] || [ ! -s before ]; } && dolc check -I . m.dol 2>err &&
        [ ! -s err ] && [ "$(grep '^use' m.dol)" = "$kept" ]; then
        echo "ok $import: $declaration"
    else
        cat before err m.dol
        echo "not ok $import: $declaration"
    fi
done <<'END'
use a.b.{ f }|use a.b.{ f }|fun g() -> UInt64 { a.b.f() }
use a.b.{ f }|use a.b.{ f }|fun g() -> UInt64 { a.b.h() }
use a.b.{ f, h }|use a.b.{ h }|fun g() -> UInt64 { a.b.h() }
use a.b.{ f, h }|use a.b.{ h }|fun g() -> UInt64 { h() + a.b.G { x: 1 }.x }
use a.b.f|use a.b.f|fun g(it: a.b.G) -> UInt64 { it.x }
use a.b.*|use a.b.*|fun g() -> UInt64 { a.b.f() }
use a.b|use a.b|system S { uses a.b }
use a.b|use a.b|system S { requires a.b.G }
use a.b.{ f }||fun g() -> UInt64 { 1 }
END
