# RUN
# WAITS
# SLOW
# NEEDS: enr:gateway chromium python3
# Placements, files and jobs on the status page. $SCREENSHOTS may name a directory for screenshots.
. runtime/enr/security/lab.inc
PYTHONPATH=runtime/enr/security:runtime/enr/gateway:runtime/enr/files \
    python3 -B runtime/enr/inference/status_page.py
