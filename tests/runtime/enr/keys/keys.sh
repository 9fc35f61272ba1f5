# RUN
# WAITS
# LONG
# NEEDS: enr:gateway python3
# API keys on real nodes: caveats, limits, blocks and faults. gossip.c checks the times.
. runtime/enr/keys/keys.inc
python3 -B runtime/enr/keys/keys.py
