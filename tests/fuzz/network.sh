# RUN
# CHECKS: 3
# SIMULATED
# NEEDS: enr:node
# Replays the corpora of the network's fuzz targets.
set -u
. fuzz/replay.inc
replay link node live
