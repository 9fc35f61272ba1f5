# RUN
# BUILD: optimized
# Checks that all hand-written C is formatted as .clang-format specifies. With --write, which
# `make format` passes, it formats the files instead.
set -u
cd "$srcdir" || exit 2

# Other versions break some lines differently.
for tool in clang-format-14 clang-format ''; do
    [ -n "$tool" ] || { echo "clang-format 14 is not installed"; exit 77; }
    "$tool" --version 2>/dev/null | grep -q 'version 14\.' && break
done

options='--dry-run --Werror'
[ "${1:-}" != --write ] || options=-i
generated='syntax/(lexer\.c|parser\.[ch])|wasm/(runtime_bytes|loader_text)\.h|doc/assets\.h|_files\.h'
# shellcheck disable=SC2086
find compiler docs editors include runtime tests -name '*.[ch]' |
    grep -vE "tree-sitter|node_modules|^compiler/.*($generated)\$" | xargs "$tool" $options
