# RUN
# WAITS
# LONG
# NEEDS: enr:spirits python3 clang wasm-ld curl z3
# Runs the commands of the tutorial, and the examples.
. runtime/enr/spirits/spirits.inc
run_checks examples "$@"
