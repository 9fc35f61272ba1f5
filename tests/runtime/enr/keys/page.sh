# RUN
# WAITS
# SLOW
# NEEDS: enr:gateway chromium python3
# Keys and partners on the status page. $SCREENSHOTS may name a directory for screenshots.
. runtime/enr/keys/keys.inc
python3 -B runtime/enr/keys/status_page.py
