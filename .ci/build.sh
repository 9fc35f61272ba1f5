# The optimized build, which .ci/demo and .ci/test share. They source this file from the project's root.
. .ci/lib.sh

readonly PROGRESS_INTERVAL_S=15
readonly out=build-ci/optimized
# The Rust part is the same in all builds.
export CARGO_TARGET_DIR=$PWD/build-ci/cargo

heading() {
    printf '\n== [%s] %s\n' "$(duration "$SECONDS")" "$1"
}

fail() {
    echo "FAILED: $1" >&2
    exit 1
}

# progress LOG: prints the last line of LOG at regular intervals, while this script is running.
progress() {
    local seconds=0
    while sleep 1 && kill -0 $$ 2>/dev/null; do
        ((++seconds % PROGRESS_INTERVAL_S)) ||
            printf '   [%s] %.80s\n' "$(duration "$SECONDS")" "$(tail -n 1 "$1" | sed 's/^ *//')"
    done
}

# stage NAME TITLE COMMAND...: runs COMMAND with its output in NAME.log. If it fails, prints the end
# of the log and exits. `set -e` has no effect inside COMMAND, so its steps must be joined by &&.
stage() {
    local log=$out/$1.log title=$2 reporter code=0
    shift 2
    heading "$title"
    : >"$log"
    progress "$log" &
    reporter=$!
    ("$@") >>"$log" 2>&1 || code=$?
    kill "$reporter"
    wait "$reporter" 2>/dev/null || :
    [ "$code" -eq 0 ] || { tail -n 40 "$log"; fail "$title (the full output is in $log)"; }
}

# need_packages TITLE LIST...: a stage that installs packages, if any are missing.
need_packages() {
    local missing
    missing=$(missing_packages "${@:2}")
    [ -n "$missing" ] || return 0
    if [ "$(id -u)" != 0 ] && command -v sudo >/dev/null; then
        printf '\nsudo is needed to install: %s\n' "$missing"
        sudo true || : # it asks for the password now, and not between lines of progress
    fi
    stage packages "$1" install_packages "${@:2}"
}

# configure OPTION...: configures the build and enters it. Running it again finds the packages that
# were installed meanwhile. Debug information is left out to shorten the build.
configure() {
    autoreconf -i && cd "$out" && ../../configure CC=gcc CFLAGS=-O2 "$@"
}

# build_all OPTION...: builds everything that `make install` installs.
build_all() {
    configure "$@" && make -j"$(nproc)"
}

# Prints the parts of the programs that configure has turned off.
list_missing_parts() {
    sed -nE 's/^ +(WASM target|consensus engine|enr node|gateway|enr spirit) +no/   not built: \1/p' \
        "$out/build.log"
}

case $PWD in
*[[:space:]]*) fail "make cannot build in a path with spaces; move the checkout" ;;
esac
mkdir -p "$out" && [ -w "$out" ] ||
    fail "cannot write to $out; if root has built it, run: sudo chown -R $(id -un) ."
