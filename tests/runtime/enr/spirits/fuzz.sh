# RUN
# SLOW
# NEEDS: enr:spirits python3 wat2wasm wasm-opt
# Runs random and mutated modules for ten minutes.
. runtime/enr/spirits/spirits.inc
run_checks fuzz "${1:-600}"
