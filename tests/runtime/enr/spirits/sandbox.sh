# RUN
# NEEDS: enr:spirits python3 wat2wasm
# Hostile modules, exact fuel and the seccomp filter, on a worker without a node.
. runtime/enr/spirits/spirits.inc
run_checks sandbox "$@"
