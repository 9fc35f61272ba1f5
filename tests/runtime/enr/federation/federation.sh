# RUN
# WAITS
# LONG
# NEEDS: enr:gateway python3
# Partner networks on the loopback interface: terms, tiers, attacks and faults.
. runtime/enr/keys/keys.inc
python3 -B runtime/enr/federation/federation.py
