# RUN
# CHECKS: 6
# A package is named after its project, unless --package names it or the files are listed.
cd "$scratch" && mkdir project || exit 2
printf '[project]\nname = "room-booking"\n' >project/dol.toml
echo 'module api' >project/api.dol

named() { # expected name, arguments
    name=$1
    shift
    for pair in rust:Cargo.toml python:pyproject.toml; do
        target=${pair%:*}
        dolc compile "$@" --target "$target" -o "$name-$target" &&
            grep -qx "name = \"$name\"" "$name-$target/${pair#*:}" &&
            echo "ok $target: $name" || echo "not ok $target: $name"
    done
}
named room_booking project
named chosen project --package chosen
named api project/api.dol
