# RUN: sh %s
# Tests messages about files, dol.toml, data and versions, which no single .dol file can cause.
set -u
work=$(mktemp -d "${DOLC_TEST_WORK:-/tmp}/commands-XXXXXX") || exit 2
trap 'rm -rf "$work"' EXIT
cd "$work" || exit 2
mkdir empty project data old new bytes

tell() {
    echo "\$ dolc $*"
    dolc "$@" 2>&1 | grep -vE '^[0-9]+ (error|warning)s?(, [0-9]+ warnings?)?$'
}

# --- files
tell check nothing.dol
tell check empty
(cd / && tell check)
printf 'module b\0\n' >bytes/zero.dol
printf 'module b\377\n' >bytes/utf8.dol
printf 'module \001b\n' >bytes/control.dol
printf 'exegesis {\n    { one\n}\n\nmodule b\n' >bytes/braces.dol
tell check bytes/zero.dol bytes/utf8.dol bytes/control.dol
tell check bytes/braces.dol
printf 'module c\n\nexegesis { one {' >bytes/open.dol
tell check bytes/open.dol
mkdir two
printf 'module a\n\npub const N: UInt64 = 1\n' >two/a.dol
printf 'module b\n\npub const N: UInt64 = 2\n' >two/b.dol
printf 'module c\n\nuse a.*\nuse b.*\n\npub const M: UInt64 = N\n' >two/c.dol
tell check two

mkdir -p lib/shop
truncate -s 513M large.dol
tell check large.dol
rm large.dol
printf 'module other\n' >lib/shop/order.dol
printf 'module user\n\nuse shop.order\n' >user.dol
tell check -I lib user.dol
{
    printf 'fun many('
    for i in $(seq 1 256); do printf 'p%d: Bool, ' "$i"; done
    printf ') {}\nfun late('
    for i in $(seq 1 32); do printf 'p%d: Bool, ' "$i"; done
    printf 'mut q: Bool) {}\n'
} >parameters.dol
tell check parameters.dol | cut -c1-100
{
    printf 'const DEEP: Bool = '
    for _ in $(seq 1 5000); do printf 'not '; done
    echo true
} >deep.dol
tell check deep.dol | cut -c1-100
printf 'fun all() -> Bool { forall x: Int64: x * x >= 0 }\n' >all.dol
tell eval all.dol -e 'all()'
echo nonsense >bad.hir
tell dump bad.hir --stage hir
printf 'module gate\n\ngene Gate { has state is enum { Open, Closed } }\ngene Gate_state { has n: UInt8 }\n' >gate.dol
tell compile gate.dol --target c -o c

# --- dol.toml
echo 'module m' >project/m.dol
for text in 'name = "a"' '[project]\nname = "a"\nname = "b"' '[porject]' '[project]\nnmae = "a"' \
    '[project]\nname = true' '[warnings]\nshadowed = "of"'; do
    printf '%b\n' "$text" >project/dol.toml
    tell check project
done

# --- data
cat >data/shop.dol <<'DOL'
module shop

gene Row {
    has name: String
    has sum: UInt8
    has n: UInt8

    constraint small {
        sum / n <= 10
    }
}

gene Table {
    has rows: List<Row>
}

gene Box {
    has width: UInt32
    has height: UInt32
    has country: String = "FR"
    has postcode: String = ""

    constraint positive {
        forall side in [width, height]: side > 0
    }

    constraint german {
        country == "DE" implies postcode.len() == 5
    }
}
DOL
cat >data/rows.jsonl <<'JSON'
{"name": "a", "sum": 5, "n": 1}
{"name": "a", "sum": 99, "n": 1}
{"name": "a", "sum": 1, "n": 0}
{"name": "a", "sum": 88, "n": 2}
{"name": 3, "sum": 300, "nn": 1}
{"name": "a", "name": "b", "sum": 1, "n": 1}
{"name"
JSON
tell check data/shop.dol --data data/rows.jsonl --as shop.Row
echo '{"width": 3, "height": 0, "country": "DE", "postcode": "123"}' >data/box.json
tell check data/shop.dol --data data/box.json --as shop.Box
echo '{"rows": [{"name": "a", "sum": 1, "n": 0}, {"name": "b", "sum": 99, "n": 1}]}' >data/table.json
tell check data/shop.dol --data data/table.json --as shop.Table

# --- versions
printf 'module m @ 1.1.0\n\npub gene A {\n    has n: UInt64\n}\n' >old/m.dol
printf 'module m @ 1.0.0\n\npub gene A {\n    has n: UInt8\n}\n' >new/m.dol
tell breaking old new
printf 'module m @ 1.2.0\n\npub gene A {\n    has n: UInt8\n}\n' >new/m.dol
tell breaking old new
printf 'module m @ 1.1.0\n\npub gene A {\n    has n: UInt8\n}\n' >new/m.dol
tell breaking old new
printf 'module m\n\npub gene A {\n    has n: UInt64\n}\n' >old/m.dol
printf 'module m\n\npub gene A {\n    has n: UInt8\n}\n' >new/m.dol
tell breaking old new
