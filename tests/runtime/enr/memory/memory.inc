# Sourced by the tests of the memory.
. runtime/enr/security/lab.inc
export XDG_CONFIG_HOME="$scratch/config" XDG_CACHE_HOME="$scratch/cache" builddir srcdir
export PYTHONPATH=runtime/enr/security:runtime/enr/gateway:runtime/enr/spirits

run_checks() { # NAME, arguments: runs NAME.py of this directory
    script=runtime/enr/memory/$1.py
    shift
    python3 -B "$script" "$@"
}
