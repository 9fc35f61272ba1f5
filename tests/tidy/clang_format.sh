# RUN
# CHECKS: 1
# LONG
# BUILD: optimized
# Checks that all hand-written C is formatted as .clang-format specifies. With --write, which
# `make format` passes, it formats the files instead.
. "$(dirname "$0")/check.inc"

# Other versions break some lines differently.
for tool in clang-format-14 clang-format ''; do
    [ -n "$tool" ] || { echo "clang-format 14 is not installed"; exit 77; }
    "$tool" --version 2>/dev/null | grep -q 'version 14\.' && break
done

generated='syntax/(lexer\.c|parser\.[ch])|(wasm/(runtime_bytes|loader_text)|doc/assets|_files)\.h'
sources() {
    find compiler docs editors include runtime tests -name '*.[ch]' |
        grep -vE "tree-sitter|node_modules|^compiler/.*($generated)\$"
}

unformatted() {
    sources >"$scratch/sources"
    xargs "$tool" --dry-run --Werror <"$scratch/sources"
}

if [ "${1:-}" = --write ]; then
    sources | xargs "$tool" -i
else
    check "every C source is formatted" unformatted
fi
