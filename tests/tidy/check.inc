# Sourced by every style check. It sets `tidy` to the scripts' directory and enters the tree to
# check, which is another tree when planted.sh runs the script.
set -u
tidy=$(cd "$(dirname "$0")" && pwd) && cd "$srcdir" || exit 2
export PYTHONDONTWRITEBYTECODE=1

# check NAME COMMAND...: the command prints the violations. The check also fails if the command does
# or writes to stderr, so that a tool that crashes cannot pass.
check() {
    name=$1
    shift
    # Not in a condition, where the shell would ignore `set -e`.
    (set -e; "$@") >"$scratch/found" 2>&1
    status=$?
    [ "$status" -eq 0 ] || echo "exit code $status" >>"$scratch/found"
    if [ -s "$scratch/found" ]; then echo "not ok $name"; else echo "ok $name"; fi
    sed 's/^/  /' "$scratch/found"
}

# nonempty FILE: fails if a list is empty, because a check of nothing would pass.
nonempty() {
    [ -s "$1" ] || { echo "there are no ${1##*/} to check"; return 1; }
}
