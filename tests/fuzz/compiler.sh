# RUN
# CHECKS: 7
# LONG
# BUILD: sanitized
# Replays the corpora of the compiler's fuzz targets.
set -u
. fuzz/replay.inc
replay lexer parser fmt check eval data breaking
