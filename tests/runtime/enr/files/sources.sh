# RUN
# WAITS
# LONG
# NEEDS: enr:gateway python3
# 'enr file' on one node, with each kind of source.
. runtime/enr/files/files.inc
python3 -B runtime/enr/files/sources.py
