# Functions for tests of the WASM target. They need a dolc with this target, and Node.

# Prints the reason why WASM cannot be tested here, or nothing if it can. The runner counts the
# checks that are left out for this reason as skipped.
wasm_missing() {
    if ! dolc compile --target wasm -O0 -o - "$srcdir/tests/compiler/run/skeleton.dol" \
        >/dev/null 2>&1; then
        echo "no WASM target"
    elif ! command -v node >/dev/null; then
        echo "no node"
    fi | tee -a "${DOLC_TEST_SKIPS:-/dev/null}"
}

# Removes the folder from the file names in traps, because it differs between targets.
without_paths() {
    sed -E 's|"at":"[^"]*/([^"/]*)"|"at":"\1"|g'
}

# in_node MODULE.wasm (FUNCTION ARGUMENTS)...: makes the calls and prints a line for each.
in_node() {
    node "$srcdir/tests/harness/wasm.mjs" "$@"
}

# wasm2c_program MODULE.wasm PROGRAM: translates the module to C with wasm2c and compiles it.
# Imported functions are missing.
wasm2c_program() {
    parts=${WABT_WASM2C:-/usr/share/wabt/wasm2c}
    rm -rf "$2" "$2.d" && mkdir "$2.d" && wasm2c -n module "$1" -o "$2.d/module.c" || return 1
    instances=$(sed -n 's/^void Z_module_instantiate(\(.*\));/\1/p' "$2.d/module.h" | tr -cd ',' |
        sed 's/,/, NULL/g')
    hosts=$(wasm-objdump -x -j Import "$1" 2>/dev/null | sed -n 's/.* <- \(.*\)\.[^.]*$/"\1",/p' | sort -u | tr -d '\n')
    ${CC:-cc} -w -O0 -DINSTANCES="$instances" -DHOSTS="$hosts" -I"$2.d" -I"$parts" -o "$2" \
        "$srcdir/tests/harness/wasm2c.c" "$2.d/module.c" "$parts/wasm-rt-impl.c" -lm -static \
        -Wl,--unresolved-symbols=ignore-all
}
