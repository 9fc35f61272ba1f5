# RUN: scratch=%t sh %s
# NEEDS: python3
# What can be tested without building a package: its Python is well formed, and dolc's diagnostics.
set -u
export DOLC_STDLIB=$srcdir/stdlib
spec=$srcdir/tests/compiler/emit/python/spec
mkdir -p "$scratch" && cd "$scratch" || exit 2
check() { if eval "$2"; then echo "ok $1"; else echo "not ok $1"; fi; }

dolc "$spec/features.dol" "$spec/parts.dol" --target python -o package
check "each module is valid Python" 'python3 -m compileall -q package/src/features'
check "the package has libdol's sources" 'cmp package/native/dol/dol.h "$srcdir/runtime/dol/dol.h"'
check "it has the module's version" 'grep -qx "version = \"1.2.3\"" package/pyproject.toml'

printf 'module email\ngene Mail { has to: String }\n' >email.dol
dolc email.dol --target python -o hidden
echo "exit $?"
check "nothing is written after an error" '[ ! -e hidden ]'
dolc email.dol --target python --package my-mail -o hidden
dolc email.dol --target c --package mail -o hidden
dolc email.dol --target python --package mail -o renamed
check "--package names the package" '[ -f renamed/src/mail/__init__.py ]'
printf 'gene Mail { has to: String }\n' >'a"
).dol'
dolc a*.dol --target python -o quoted
check "the name of a file is escaped" \
    'grep -qF "module a\\\"\\n)\"" quoted/pyproject.toml && python3 -m compileall -q quoted/src'

printf 'module shop.api\nuse shop.cart.Cart\ngene Order { has cart: Cart }\n' >api.dol
printf 'module shop.cart\ngene Cart { has items: UInt8 }\n' >cart.dol
dolc api.dol cart.dol --target python --package shop -o nested
check "a submodule does not repeat the first component" '[ -f nested/src/shop/cart.py ]'

cat >higher.dol <<'END'
module higher
fun apply(f: fun(UInt8) -> UInt8) -> UInt8 { f(1) }
fun one() -> UInt8 { apply(|n| n) }
END
dolc higher.dol --target python -o higher
check "a function with a function value is omitted" \
    '[ "$(grep "^def " higher/src/higher/__init__.py)" = "def one() -> int:" ]'
