# RUN
# WAITS
# SLOW
# NEEDS: chromium python3
# Placements, files and jobs on the status page. $SCREENSHOTS may name a directory for screenshots.
. runtime/enr/security/lab.inc
enr run --help >/dev/null 2>&1 || { echo "enr run is not in this build"; exit 77; }
PYTHONPATH=runtime/enr/security:runtime/enr/gateway:runtime/enr/files \
    python3 -B runtime/enr/inference/status_page.py
