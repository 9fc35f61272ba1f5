# RUN
# WAITS
# SLOW
# NEEDS: enr:gateway python3
# Kills and pauses the nodes of two federated networks at random. $SEED selects the faults.
. runtime/enr/keys/keys.inc
python3 -B runtime/enr/federation/chaos.py
