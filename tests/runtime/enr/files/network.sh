# RUN
# WAITS
# LONG
# NEEDS: python3
# Files on real nodes: transfers, damaged copies, crashes and repair. large.sh uses 1 GiB.
. runtime/enr/files/files.inc
enr gateway --help >/dev/null 2>&1 || { echo "this build has no libcurl"; exit 77; }
python3 -B runtime/enr/files/network.py
