# RUN
# CHECKS: 113
# Tests faults that users have reported. table.txt contains the right results.
set -u
cd "$srcdir/tests/compiler/reports" || exit 2
. "$srcdir/tests/harness/wasm.sh"
no_wasm=$(wasm_missing)
# AddressSanitizer needs address space without limit.
[ -z "${DOLC_TEST_SANITIZED:-}" ] || ulimit() { :; }

# in_c FILE.dol FUNCTION ARGUMENTS: calls a function with JSON in compiled C. CFLAGS contains
# options for the C compiler.
in_c() {
    rm -rf "$scratch/c"
    dolc compile "$1" --target c --with-main -o "$scratch/c" || return
    # shellcheck disable=SC2086
    ${CC:-cc} -std=c11 ${CFLAGS:-} -I"$scratch/c" -I"$srcdir/runtime" "$scratch"/c/*.c \
        "$builddir/.libs/libdol.a" -lm -o "$scratch/program" || return
    shift
    "$scratch/program" "$@"
}

# in_js FILE.dol EXPRESSION: prints the value of a JavaScript expression in which `dol` is the
# loaded module.
in_js() {
    dolc compile "$1" --target wasm -O0 --emit js -o "$scratch/module.wasm" &&
        node call.mjs "$scratch/module.js" "$2"
}

# with_libdolc FILE.c: builds a program with the static libdolc and runs it.
with_libdolc() {
    libs=$(sed -n 's/^Libs.private: //p' "$builddir/libdolc.pc")
    # shellcheck disable=SC2086
    ${CC:-cc} -I"$srcdir/include" "$1" "$builddir/.libs/libdolc.a" $libs -o "$scratch/program" &&
        "$scratch/program"
}

# without_wasm ARGUMENT...: runs a dolc that was built with `configure --without-binaryen`.
without_wasm() {
    mkdir -p "$scratch/without"
    sed '/HAVE_BINARYEN/d' "$builddir/config.h" >"$scratch/without/config.h"
    ${CC:-cc} -I"$scratch/without" -I"$srcdir/compiler" -I"$srcdir/include" -I"$srcdir/runtime" \
        "$srcdir/compiler/emit/targets.c" "$builddir/compiler/driver/main.o" \
        "$builddir/.libs/libdolc-core.a" -lm -o "$scratch/without/dolc" &&
        "$scratch/without/dolc" "$@"
}

# Compares $scratch/got with the lines of $scratch/want, and prints the differences.
compare() {
    sed -n 's/^= \{0,1\}//p' "$scratch/want" >"$scratch/lines"
    [ ! -s "$scratch/lines" ] || diff "$scratch/lines" "$scratch/got"
    [ -s "$scratch/want" ] || cat "$scratch/got"
    while IFS= read -r wanted; do
        text=${wanted#??}
        case $wanted in
        '~ '*) grep -qF -e "$text" "$scratch/got" || echo "it lacks: $text" ;;
        '! '*) ! grep -qF -e "$text" "$scratch/got" || echo "it has: $text" ;;
        esac
    done <"$scratch/want"
}

verdict() { # name, file with what is wrong
    if [ -s "$2" ]; then
        echo "not ok $1"
        sed 's/^/  /' "$2"
        [ ! -f "$scratch/got" ] || sed 's/^/  | /' "$scratch/got" | head -n 30
    else
        echo "ok $1"
    fi
}

run_row() { # number and name; the command is in $scratch/command
    case $(cat "$scratch/command") in
    *in_js* | *'--target wasm'*) [ -z "$no_wasm" ] || { echo "skip $1: $no_wasm"; return; } ;;
    esac
    . "$scratch/command" >"$scratch/got" 2>&1 </dev/null
    compare >"$scratch/wrong"
    verdict "$1" "$scratch/wrong"
}

finish() {
    if [ -s "$scratch/command" ]; then run_row "$row"; fi
    : >"$scratch/command"
    : >"$scratch/want"
}

row=
finish
while IFS= read -r line; do
    case $line in
    '#'*) ;;
    '== '*) finish; row=${line#== } ;;
    '$ '*) finish; printf '%s\n' "${line#??}" >"$scratch/command" ;;
    '@ '*) # a file, relative to tests/compiler/, and a string that it must contain
        finish
        file=${line#??}
        text=${file#* }
        file=${file%% *}
        grep -qF -e "$text" "../$file" || echo "$file lacks: $text" >"$scratch/want"
        rm -f "$scratch/got"
        verdict "$row: $file" "$scratch/want"
        : >"$scratch/want" ;;
    ?*) printf '%s\n' "$line" >>"$scratch/want" ;;
    esac
done <table.txt
finish
