# RUN
# SLOW
# NEEDS: enr:gateway python3
# The first check of network.py, with a file of 1 GiB.
. runtime/enr/files/files.inc
[ "$(df -Pk "${TMPDIR:-/tmp}" | awk 'NR == 2 { print $4 }')" -gt 8000000 ] || { echo "needs 8 GB of disk space"; exit 77; }
FILE_MB=1024 ENR_TEST_TIMEOUT_S=300 python3 -B runtime/enr/files/network.py four_nodes
