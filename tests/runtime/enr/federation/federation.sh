# RUN
# WAITS
# LONG
# NEEDS: python3
# Partner networks on the loopback interface: terms, tiers, attacks and faults.
. runtime/enr/security/lab.inc
enr gateway --help >/dev/null 2>&1 || { echo "enr gateway is not in this build"; exit 77; }
PYTHONPATH=runtime/enr/security:runtime/enr/gateway:runtime/enr/keys \
    python3 -B runtime/enr/federation/federation.py
