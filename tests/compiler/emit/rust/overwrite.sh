#!/bin/sh
# RUN
# CHECKS: 4
# A package replaces an earlier one, but never a project that someone has written.
set -u
cd "$scratch" || exit 2
echo 'module rules' >rules.dol

for pair in rust:Cargo.toml python:pyproject.toml; do
    target=${pair%:*} manifest=${pair#*:}
    dolc rules.dol --target "$target" -o "$target" && dolc rules.dol --target "$target" -o "$target" &&
        echo "ok $target: a package is generated again" || echo "not ok $target: generated again"

    mkdir "own-$target" && echo '# mine' >"own-$target/$manifest"
    dolc rules.dol --target "$target" -o "own-$target" 2>errors
    if [ $? = 2 ] && grep -q 'will not replace it' errors && [ "$(cat "own-$target"/*)" = '# mine' ]; then
        echo "ok $target: a project is kept"
    else
        echo "not ok $target: a project is kept"
    fi
done
