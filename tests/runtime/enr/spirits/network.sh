# RUN
# WAITS
# LONG
# NEEDS: enr:spirits python3 wat2wasm pgrep
# Spirits on real nodes: deployment, payment, schedules and hostile packages.
. runtime/enr/spirits/spirits.inc
run_checks network "$@"
