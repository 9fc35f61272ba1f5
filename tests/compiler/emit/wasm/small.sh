# RUN
# CHECKS: 15
# A module without the loader contains only what its exports need.
set -u
. "$srcdir/tests/harness/wasm.sh"
reason=$(wasm_missing)
[ -z "$reason" ] || { echo "$reason"; exit 77; }
here=$srcdir/tests/compiler/emit/wasm
cd "$scratch" || exit 1

for name in buy role answer level show deep same; do
    dolc compile "$here/small.dol" --target wasm --export small.$name -o $name.wasm || exit 1
done
dolc compile "$here/small.dol" --target wasm -O0 --export small.buy --export small.role -o two.wasm

# A value of the type T14 takes 128 KB.
{
    echo 'module wide'
    echo 'gene T0 { has a: Int64 }'
    for i in $(seq 14); do printf 'gene T%d {\n has a: T%d\n has b: T%d\n}\n' "$i" $((i - 1)) $((i - 1)); done
    echo 'extern fun fetch() -> T14'
    echo 'fun run() -> Bool { fetch() == fetch() }'
} >wide.dol
dolc compile wide.dol --target wasm -o wide.wasm

mkdir -p own/enr
printf 'module enr.spirit\nextern fun mine() -> Int32\n' >own/enr/spirit.dol
printf 'module user\nuse enr.spirit.{mine}\nfun run() -> Int32 { mine() }\n' >user.dol
dolc compile user.dol -I own --target wasm -o own.wasm

node "$here/small.mjs"

# refused MESSAGE OPTION...
refused() {
    message=$1
    shift
    dolc compile "$here/small.dol" "$@" -o refused 2>errors
    if [ $? = 2 ] && grep -q "$message" errors; then echo "ok $*"; else echo "not ok $*"; fi
}
refused "cannot export 'buy'" --target wasm --export buy
refused 'is for --target wasm' --target c --export small.buy
