# targets TABLE PREFIX FILE...: compiles every expression of a table (see values.sh) and compares
# the results with the output of `dolc eval FILE...`, including traps and violations. Tests source
# this file. The C compilers are gcc -O2 with all warnings as errors, and tcc. With --slow there are
# also clang -O2, and gcc with AddressSanitizer and UndefinedBehaviorSanitizer. If
# cross_compiler is set, it is the only one. Then the expressions are run as native code that dolc
# makes itself, and as WebAssembly under Node; with --slow, also optimised, and through wasm2c.
. "$srcdir/tests/harness/wasm.sh"
. "$srcdir/tests/harness/native.sh"
warnings="-Wall -Wextra -Wpedantic -Wconversion -Wshadow -Werror"

# Prints the compilers of this run, one on each line: a name, then the command with its options.
compilers() {
    if [ -n "${cross_compiler:-}" ]; then
        echo "$cross_compiler -std=c11 -O2 ${static--static} -ffp-contract=off $warnings"
        return 0
    fi
    if have gcc; then
        echo "gcc-O2 gcc -std=c11 -O2 -ffp-contract=off $warnings"
    else
        echo "cc ${CC:-cc} -std=c11 -O2 -ffp-contract=off"
    fi
    have tcc && echo "tcc tcc -Wall -Werror"
    [ "${DOLC_TEST_SLOW:-no}" = yes ] || return 0
    if have gcc; then
        echo "gcc-asan gcc -std=c11 -O1 -g -fsanitize=address,undefined -fno-sanitize-recover=all"
    fi
    have clang || return 0
    echo "clang-O2 clang -std=c11 -O2 -ffp-contract=off $warnings"
}

# build_runtime LINK COMMAND: makes LINK a symbolic link to a directory with the objects of libdol,
# compiled by COMMAND. The tests of a run share that directory, because compiling takes seconds.
build_runtime() {
    link=$1
    shift
    shared=$DOLC_TEST_WORK/libdol-$(echo "$*" | cksum | tr ' ' -)
    if [ ! -d "$shared/objects" ]; then
        mkdir -p "$shared" "$scratch/objects"
        for source in "$srcdir"/runtime/dol/*.c; do
            "$@" -c "$source" -o "$scratch/objects/$(basename "$source" .c).o" || return 1
        done
        # The rename is atomic. It fails if another test has finished the same work first.
        mv "$scratch/objects" "$shared" 2>/dev/null || rm -r "$scratch/objects"
    fi
    ln -s "$shared/objects" "$link"
}

# build NAME COMMAND: compiles $work/c and the runtime to $work/NAME. The objects of the runtime are
# in $scratch/lib-NAME.
build() {
    name=$1 library=$scratch/lib-$1
    shift
    [ -d "$library" ] || build_runtime "$library" "$@" ||
        { echo "not ok $prefix: $name does not build the runtime"; return 1; }
    # shellcheck disable=SC2046
    "$@" -I"$work/c" -I"$srcdir/runtime" -o "$work/$name" $(find "$work/c" -name '*.c' | sort) \
        "$library"/*.o -lm >"$work/log" 2>&1 && return
    head -n 20 "$work/log"
    echo "not ok $prefix: $name does not build"
    return 1
}

# build_native NAME LEVEL FILE...: makes the program $work/NAME from native code and libdol.
build_native() {
    name=$1 level=$2
    shift 2
    native_program "$work/$name" "$level" "$@" >"$work/log" 2>&1 && return
    head -n 20 "$work/log"
    echo "not ok $prefix: $name does not build"
    return 1
}

# same_values NAME: checks that $work/got contains the expected values, and that there were no
# messages.
same_values() {
    if diff "$work/wanted" "$work/got" >"$work/diff" && [ ! -s "$work/errors" ]; then
        echo "ok $prefix: $1 ($(wc -l <"$work/got" | tr -d ' ') values)"
    else
        head -n 20 "$work/diff" "$work/errors"
        echo "not ok $prefix: $1"
    fi
}

# -e EXPRESSION...: runs the expressions over $files as WebAssembly.
wasm_targets() {
    [ -z "$(wasm_missing)" ] || return 0
    levels=0
    [ "${DOLC_TEST_SLOW:-no}" = no ] || levels="0 2"
    for level in $levels; do
        # shellcheck disable=SC2086
        dolc compile $files "$@" --target wasm -O$level --with-main -o "$work/o$level.wasm" \
            >"$work/errors" 2>&1
        # shellcheck disable=SC2086
        in_node "$work/o$level.wasm" $calls >"$work/got" 2>>"$work/errors"
        same_values "WASM -O$level"
    done
    [ "${DOLC_TEST_SLOW:-no}" = yes ] && have wasm2c || return 0
    wasm2c_program "$work/o2.wasm" "$work/wasm2c" >"$work/errors" 2>&1
    # shellcheck disable=SC2086
    "$work/wasm2c" $calls >"$work/got" 2>>"$work/errors"
    same_values "WASM by wasm2c"
}

targets() {
    table=$1 prefix=$2
    shift 2
    files=$*
    work=$scratch/targets
    rm -rf "$work"
    mkdir -p "$work"
    tab=$(printf '\t')
    set --
    while IFS=$tab read -r id _ _ _ _ expression; do
        case $id in '#'*) continue ;; esac
        set -- "$@" -e "$expression"
    done <"$table"
    # shellcheck disable=SC2086
    dolc eval $files "$@" 2>"$work/errors" | without_paths >"$work/wanted"
    # shellcheck disable=SC2086
    dolc compile $files "$@" --target c --with-main -o "$work/c" >"$work/errors" 2>&1 || {
        head -n 20 "$work/errors"
        echo "not ok $prefix: dolc compile"
        return 1
    }
    calls=$(awk -v n=$(($# / 2)) 'BEGIN { for (i = 1; i <= n; i++) printf "expressions.e%d [] ", i }')
    compilers >"$work/compilers"
    while read -r name command; do
        # shellcheck disable=SC2086
        build "$name" $command || continue
        # shellcheck disable=SC2086
        ${emulator:-} "$work/$name" $calls 2>"$work/errors" >"$work/got"
        same_values "$name"
    done <"$work/compilers"
    [ -z "${cross_compiler:-}" ] || return 0
    levels="0 2"
    [ -z "$(native_missing)" ] || levels=
    for level in $levels; do
        # shellcheck disable=SC2086
        build_native "native-O$level" $level $files "$@" || continue
        # shellcheck disable=SC2086
        "$work/native-O$level" $calls 2>"$work/errors" >"$work/got"
        same_values "native-O$level"
    done
    wasm_targets "$@"
}

# Prints the calls that FILE lists, one on each line: function, tab, arguments.
calls_in() {
    awk -v module="$(sed -n 's/^module \([a-z_.0-9]*\).*/\1/p' "$1" | head -n 1)" '
        /^\/\/ CALL / { rest = $0; sub(/^\/\/ CALL [^ ]* ?/, "", rest)
                        print module "." $3 "\t" (rest == "" ? "[]" : rest) }
        /^\/\/ => / { wanted = 1; next }
        wanted && /^fun / { split($2, f, "("); print module "." f[1] "\t[]"; wanted = 0 }' "$1"
}

# Makes every listed call in tests/compiler/run/*.dol, and calls every function with a given result (see
# tests/compiler/run/calls.sh and results.sh).
run_tests() {
    tab=$(printf '\t')
    compilers >"$scratch/compilers"
    for file in "$srcdir"/tests/compiler/run/*.dol; do
        prefix=$(basename "$file" .dol) work=$scratch/$(basename "$file" .dol)
        mkdir -p "$work"
        calls_in "$file" | grep -v "${except:-^#}" >"$work/calls"
        [ -s "$work/calls" ] || continue
        set --
        while IFS=$tab read -r function arguments; do
            dolc run "$file" --call "$function" --args "$arguments"
            set -- "$@" "$function" "$arguments"
        done <"$work/calls" >"$work/evaluated" 2>"$work/errors"
        without_paths <"$work/evaluated" >"$work/wanted"
        dolc compile "$file" --target c --with-main -o "$work/c" 2>"$work/errors" || return 1
        while read -r name command; do
            # shellcheck disable=SC2086
            build "$name" $command || continue
            ${emulator:-} "$work/$name" "$@" >"$work/got" 2>"$work/errors"
            if diff "$work/wanted" "$work/got" >"$work/diff" && [ ! -s "$work/errors" ]; then
                echo "ok $prefix: $name ($(wc -l <"$work/calls" | tr -d ' ') calls)"
            else
                head -n 20 "$work/diff" "$work/errors"
                echo "not ok $prefix: $name"
            fi
        done <"$scratch/compilers"
    done
}
