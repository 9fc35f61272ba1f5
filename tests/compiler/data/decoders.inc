# Builds programs that answer the requests of decode.c. Each function takes the name of a module in
# this directory, and prints the command that runs the program.
. "$srcdir/tests/harness/wasm.sh"
. "$srcdir/tests/harness/native.sh"
here=$srcdir/tests/compiler/data

# link_decoder MODULE PROGRAM FILE...
link_decoder() {
    module=$1 program=$2
    shift 2
    # shellcheck disable=SC2086
    ${CC:-cc} -std=c11 -O0 -Wall -Wextra -Werror -ffp-contract=off -DMODULE="${module}_module" \
        -o "$program" "$here/decode.c" "$@" $DOLC_LIBDOL >&2 && echo "$program"
}

c_decoder() {
    dolc compile "$here/$1.dol" --target c -o "$scratch/$1" || return 1
    # shellcheck disable=SC2046
    link_decoder "$1" "$scratch/$1-c" -I"$scratch/$1" $(find "$scratch/$1" -name '*.c')
}

native_decoder() {
    dolc compile "$here/$1.dol" --target native -O0 -o "$scratch/$1.o" &&
        link_decoder "$1" "$scratch/$1-native" "$scratch/$1.o"
}

# Node's default stack is too small to list the issues of a value near the depth limit.
wasm_decoder() {
    dolc compile "$here/$1.dol" --target wasm -O0 --emit layout -o "$scratch/$1.wasm" &&
        echo "node --stack-size=4000 $here/decode.mjs $scratch/$1.wasm"
}

# Prints the targets that can be tested here.
decoder_targets() {
    echo c
    [ -n "$(native_missing)" ] || echo native
    [ -n "$(wasm_missing)" ] || echo wasm
}
