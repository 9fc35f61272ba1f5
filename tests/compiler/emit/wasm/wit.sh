# RUN
# SLOW
# CHECKS: 8
# OPTIONAL: wasm-tools
# wasm-tools must accept the output of --emit wit (cargo install wasm-tools --version 1.219.1
# --locked).
set -u
. "$srcdir/tests/harness/enr.inc"
. "$srcdir/tests/harness/wasm.sh"
reason=$(wasm_missing)
[ -z "$reason" ] || { echo "$reason"; exit 77; }
dolc compile "$srcdir/tests/compiler/emit/wasm/shop.dol" --target wasm -O0 --emit wit -o "$scratch/shop.wasm" &&
    dolc compile $enr_corpus --target wasm -O0 --emit wit -o "$scratch/enr.wasm" || exit 1
for name in shop enr; do
    wasm-tools component wit "$scratch/$name.wit" >"$scratch/$name.read" && echo "ok $name.wit" ||
        echo "not ok $name.wit"
done
# It must contain the right names, types and resource.
for line in 'resource shop-till {' 'open: static func(total: u64) -> shop-till;' 'pay: func(order: shop-order);' \
    'named(tuple<string, f32>),' 'shop-half: func(v: s64) -> result<s64, string>;' 'export api;'; do
    grep -qF "$line" "$scratch/shop.read" && echo "ok $line" || echo "not ok $line"
done
