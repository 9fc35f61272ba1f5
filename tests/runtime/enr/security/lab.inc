# Sourced by the scripts that run checks with lab.py.
set -u

export ENR_PEER="$builddir/tests/runtime/enr/security/peer/peer"

run_checks() { # NAME: runs NAME.py of this directory
    python3 -B "runtime/enr/security/$1.py"
}
