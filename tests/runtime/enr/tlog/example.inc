# Sourced by the scripts that verify an example log with other tools.
set -u
write_example=$builddir/tests/runtime/enr/tlog/write_example
[ -x "$write_example" ] || { echo "enr node is not in this build"; exit 77; }

expect() { # NAME PATTERN COMMAND...: the command's output must contain the pattern
    name=$1 pattern=$2
    shift 2
    "$@" >"$scratch/output" 2>&1
    if grep -q "$pattern" "$scratch/output"; then
        echo "ok $name"
    else
        echo "not ok $name"
        sed 's/^/# /' "$scratch/output"
    fi
}
