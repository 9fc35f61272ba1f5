# RUN
# LONG
# WAITS
# NEEDS: enr:spirits python3 wat2wasm
# Spirits in the gateway: routes, filters, routing rules and requests to hosts.
. runtime/enr/spirits/spirits.inc
run_checks triggers "$@"
