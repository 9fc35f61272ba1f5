#!/bin/sh
# bundle.sh SRCDIR MODULE VERSION JS_YAML: prints the playground as one self-contained HTML file.
# Each line "<!-- bundle: PART -->" of page/index.html is replaced by the function part_PART.
set -eu
src=$1 module=$2 version=$3 js_yaml=$4
page=$src/editors/playground/page
work=$(mktemp -d "${TMPDIR:-/tmp}/dol-playground-XXXXXX")
trap 'rm -rf "$work"' EXIT

# embed ATTRIBUTES FILE: a data block with the file, compressed and in Base64.
embed() {
    gzip -9 -n <"$2" >"$work/compressed"
    printf '<script type="application/gzip" %s>' "$1"
    base64 <"$work/compressed" | tr -d '\n'
    echo '</script>'
}

# scripts NAME...: joins ES modules to a classic script, which also runs from a file: URL.
scripts() {
    echo "'use strict'"
    for name; do sed -e '/^import /d' -e 's/^export //' "$page/$name.js"; done
}

# words FLAG: the words of tokens.def that have the flag.
words() {
    sed -n "s/^TOKEN([A-Z_]*, \"\([a-z]*\)\",.*[ ,]$1.*/\1/p" "$src/compiler/syntax/tokens.def" |
        tr '\n' ' '
}

part_style() {
    echo '<style>' && cat "$page/style.css" && echo '</style>'
}

part_data() {
    echo "<data id=\"version\" value=\"$version\"></data>"
    echo "<data id=\"reserved-words\" value=\"$(words WORD)\"></data>"
    echo "<data id=\"contextual-words\" value=\"$(words SOFT)\"></data>"
    embed 'id="module"' "$module"
    for file in "$src"/stdlib/*.dol; do
        embed "data-path=\"dolc/stdlib/${file##*/}\"" "$file"
    done
    grep -v '^#' "$src/editors/playground/examples/index.txt" | while read -r file title; do
        embed "data-example=\"$title\"" "$src/$file"
    done
}

part_scripts() {
    echo '<script type="text/plain" id="worker">' && scripts wasi worker && echo '</script>'
    echo '<script>' && cat "$js_yaml" && echo '</script>'
    echo '<script>' && scripts encoding yaml runner highlight editor output main && echo '</script>'
}

while IFS= read -r line; do
    case $line in
    '<!-- bundle: '*) line=${line#*: } && "part_${line% *}" ;;
    *) printf '%s\n' "$line" ;;
    esac
done <"$page/index.html"
