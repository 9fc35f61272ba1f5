# RUN
# WAITS
# LONG
# NEEDS: python3
# 'enr file' on one node, with each kind of source.
. runtime/enr/files/files.inc
enr gateway --help >/dev/null 2>&1 || { echo "this build has no libcurl"; exit 77; }
python3 -B runtime/enr/files/sources.py
