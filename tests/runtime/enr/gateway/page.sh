# RUN
# LONG
# WAITS
# NEEDS: enr:gateway chromium python3
# Uses the gateway's part of the status page in a browser. If $SCREENSHOTS names a directory, it
# receives a screenshot of each state.
. runtime/enr/security/lab.inc
PYTHONPATH=runtime/enr/security python3 -B runtime/enr/gateway/page.py
