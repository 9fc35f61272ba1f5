# RUN
# WAITS
# LONG
# NEEDS: enr:gateway python3
# Files on real nodes: transfers, damaged copies, crashes and repair. large.sh uses 1 GiB.
. runtime/enr/files/files.inc
python3 -B runtime/enr/files/network.py
