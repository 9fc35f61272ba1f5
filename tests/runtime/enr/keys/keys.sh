# RUN
# WAITS
# LONG
# NEEDS: python3
# API keys on real nodes: caveats, limits, blocks and faults. gossip.c checks the times.
. runtime/enr/security/lab.inc
enr gateway --help >/dev/null 2>&1 || { echo "enr gateway is not in this build"; exit 77; }
PYTHONPATH=runtime/enr/security:runtime/enr/gateway python3 -B runtime/enr/keys/keys.py
