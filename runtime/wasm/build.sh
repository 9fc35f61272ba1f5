#!/bin/sh
# build.sh SRCDIR CLANG LD OUT.h: links libdol and the files of this folder to a WebAssembly
# module, once with a small and once with a large stack, and writes both as C arrays.
set -eu
src=$1 clang=$2 ld=$3 out=$4
work=$(mktemp -d "${TMPDIR:-/tmp}/dol-wasm-XXXXXX")
trap 'rm -rf "$work"' EXIT

# Paths are relative, so that the output does not depend on the location of the sources.
cd "$src/runtime"
for file in dol/*.c wasm/*.c; do
    [ "$file" != dol/run.c ] || continue # the main program of C
    # libdol multiplies 64-bit numbers itself, because clang would call a library that does not
    # exist for wasm32.
    "$clang" --target=wasm32 -std=c11 -Os -flto -ffreestanding -nostdlibinc -ffp-contract=off \
        -mbulk-memory -mnontrapping-fptoint -msign-ext -U__SIZEOF_INT128__ \
        -isystem wasm/include -c "$file" -o "$work/$(basename "$file" .c).o"
done
cd - >/dev/null

# array NAME STACK_BYTES: links the module and prints it.
array() {
    # The stack comes first, so that an overflow reaches the end of memory and overwrites no data.
    "$ld" --no-entry --export-all --stack-first -z stack-size="$2" --growable-table --lto-O2 \
        -o "$work/dol.wasm" "$work"/*.o
    echo "static const unsigned char $1[] = {"
    od -An -v -tu1 "$work/dol.wasm" | sed 's/^ *//; s/  */,/g; s/$/,/'
    echo "};"
}

{
    echo "/* Made by runtime/wasm/build.sh from runtime/dol and runtime/wasm. */"
    array wasm_runtime_small 98304 # leaves room in two pages for data and the first chunk of heap
    array wasm_runtime_large 4194304
} >"$out.tmp"
mv "$out.tmp" "$out"
