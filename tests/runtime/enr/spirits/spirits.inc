# Sourced by the tests of Spirits.
set -u
export XDG_CONFIG_HOME="$scratch/config" XDG_CACHE_HOME="$scratch/cache" builddir srcdir
export PYTHONPATH=runtime/enr/security:runtime/enr/gateway

run_checks() { # NAME, arguments: runs NAME.py of this directory
    script=runtime/enr/spirits/$1.py
    shift
    python3 -B "$script" "$@"
}
