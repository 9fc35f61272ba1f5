# RUN
# WAITS
# LONG
# NEEDS: enr:gateway python3 nats-server
# The memory on several nodes: partitions, NATS, liars, revocations and Spirits.
. runtime/enr/memory/memory.inc
run_checks network partition nats liar revocation spirit
