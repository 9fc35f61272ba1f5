# RUN
# CHECKS: 3
# NEEDS: enr:gateway
# Replays the corpora of the fuzz targets for requests, streams and model files.
set -u
. fuzz/replay.inc
replay body events gguf
