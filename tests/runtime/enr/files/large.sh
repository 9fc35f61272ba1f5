# RUN
# CHECKS: 1
# SLOW
# NEEDS: enr:gateway
# The first check of network.py, with a file of 1 GiB.
set -u
export PYTHONPATH=harness:runtime/enr
[ "$(df -Pk "${TMPDIR:-/tmp}" | awk 'NR == 2 { print $4 }')" -gt 8000000 ] || { echo "needs 8 GB of disk space"; exit 77; }
FILE_MB=1024 ENR_TEST_TIMEOUT_S=300 python3 -B runtime/enr/files/network.py four_nodes
