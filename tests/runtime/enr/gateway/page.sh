# RUN
# LONG
# WAITS
# NEEDS: chromium python3
# Uses the gateway's part of the status page in a browser. If $SCREENSHOTS names a directory, it
# receives a screenshot of each state.
. runtime/enr/security/lab.inc
enr gateway --help >/dev/null 2>&1 || { echo "enr gateway is not in this build"; exit 77; }
PYTHONPATH=runtime/enr/security python3 -B runtime/enr/gateway/page.py
